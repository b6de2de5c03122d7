// Moves the files of the chosen kind into the project, and deletes those of the other kinds.
import groovy.io.FileType
import java.nio.file.Files

def project = new File(request.outputDirectory, request.artifactId).toPath()
def kinds = project.resolve('natrium-kinds')
def kind = request.properties.getProperty('kind')
def known = kinds.toFile().list().toList().sort()

// In batch mode, Maven does not apply the validationRegex.
if (!known.contains(kind)) {
  kinds.toFile().deleteDir()
  Files.delete(project.resolve('pom.xml'))
  project.toFile().delete() // only if it is empty
  throw new IllegalArgumentException("-Dkind=${kind} is none of ${known.join(', ')}")
}

def chosen = kinds.resolve(kind)
chosen.toFile().eachFileRecurse(FileType.FILES) { file ->
  def target = project.resolve(chosen.relativize(file.toPath()))
  if (Files.exists(target)) {
    println "Keeping the existing ${target}"
  } else {
    Files.createDirectories(target.parent)
    Files.move(file.toPath(), target)
  }
}
if (!kinds.toFile().deleteDir()) {
  throw new IOException("cannot delete ${kinds}")
}
