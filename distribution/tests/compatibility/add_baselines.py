#!/usr/bin/env python3
"""Writes the API of a release of releases.txt to the src/baseline directories, where they lack it."""

import argparse
import re
import subprocess
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
EMBEDDING_API = (
    r"io/natrium/kernel/(\w+|config/(ConfigCheck|Config\w*Exception|Overlay)|inproc/InProcessConnection|options/(\w+Options|WriteTimeout)"
    r"|plugin/(Plugin(Handle|Result|State)|lifecycle/PluginHost|source/PluginSource\$Refusal))")
# The directory, the artifact, and the classes that are API.
MODULES = [
    ("spi", "natrium-spi", "io/natrium/.*"),
    ("kernel", "natrium-kernel", EMBEDDING_API),
    ("plugins/tcp", "natrium-plugin-tcp", "io/natrium/tcp/(TcpPlugin|netty/LoopOptions)"),
    ("distribution/authoring/transport", "natrium-transport", "io/natrium/.*"),
    ("distribution/libraries/junit", "natrium-junit", "io/natrium/.*"),
    ("distribution/libraries/spring-boot", "natrium-spring-boot-starter", "io/natrium/.*"),
]


def copy_classes(jar: Path, baseline: Path, classes: str) -> None:
    baseline.parent.mkdir(exist_ok=True)
    with zipfile.ZipFile(jar) as source, zipfile.ZipFile(baseline, "w") as target:
        for name in sorted(source.namelist()):
            if re.fullmatch(classes + r"(\$.*)?\.class", name):
                target.writestr(zipfile.ZipInfo(name), source.read(name), zipfile.ZIP_DEFLATED)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", choices=(HERE / "releases.txt").read_text().split()[::2])
    version = parser.parse_args().version
    release = Path(subprocess.check_output([HERE / "build-release.sh", version], text=True).strip())
    for directory, artifact, classes in MODULES:
        baseline = HERE.parents[2] / directory / "src" / "baseline" / f"{artifact}-{version}.jar"
        for jar in (release / "modules").iterdir():
            if re.fullmatch(artifact + r"-[\d.]+(-SNAPSHOT)?\.jar", jar.name) and not baseline.exists():
                copy_classes(jar, baseline, classes)
                print(baseline)


if __name__ == "__main__":
    main()
