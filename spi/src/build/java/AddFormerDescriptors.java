import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * A build step: adds {@code String AuthRequest.connectionType()} of SPI 0.1 to the compiled class.
 * Java source cannot declare it, because the current method differs only in its return type. It is
 * synthetic, so compilers see the current one alone.
 */
public final class AddFormerDescriptors {

  private static final String OWNER = "io/natrium/spi/auth/AuthRequest";
  private static final String NAME = "connectionType";
  private static final String TYPE = "io/natrium/spi/auth/ConnectionType";
  private static final String RETURNS_STRING = "()Ljava/lang/String;";

  private AddFormerDescriptors() {}

  /** Takes the directory of the compiled classes. Idempotent. */
  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0], OWNER + ".class");
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(Files.readAllBytes(file))
        .accept(
            new ClassVisitor(Opcodes.ASM9, writer) {
              @Override
              public MethodVisitor visitMethod(
                  int access,
                  String name,
                  String descriptor,
                  String signature,
                  String[] exceptions) {
                boolean addedBefore = name.equals(NAME) && descriptor.equals(RETURNS_STRING);
                return addedBefore
                    ? null
                    : super.visitMethod(access, name, descriptor, signature, exceptions);
              }

              @Override
              public void visitEnd() {
                addMethod(writer);
                super.visitEnd();
              }
            },
            0);
    byte[] amended = writer.toByteArray();
    // A new modification time would make Maven compile every module again.
    if (!Arrays.equals(amended, Files.readAllBytes(file))) {
      Files.write(file, amended);
    }
  }

  private static void addMethod(ClassWriter writer) {
    int access =
        Opcodes.ACC_PUBLIC | Opcodes.ACC_SYNTHETIC | Opcodes.ACC_BRIDGE | Opcodes.ACC_DEPRECATED;
    MethodVisitor method = writer.visitMethod(access, NAME, RETURNS_STRING, null, null);
    method.visitCode();
    method.visitVarInsn(Opcodes.ALOAD, 0);
    method.visitMethodInsn(Opcodes.INVOKEVIRTUAL, OWNER, NAME, "()L" + TYPE + ';', false);
    method.visitMethodInsn(Opcodes.INVOKEVIRTUAL, TYPE, "name", RETURNS_STRING, false);
    method.visitInsn(Opcodes.ARETURN);
    method.visitMaxs(0, 0);
    method.visitEnd();
  }
}
