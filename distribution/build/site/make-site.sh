#!/bin/sh
# Builds the documentation as a static site in distribution/build/site/target/site. Fails on a broken link.
# Needs MkDocs: pip install -r distribution/build/site/requirements.txt
set -eu
here=$(cd "$(dirname "$0")" && pwd)
pages=$here/target/pages
rm -rf "$pages"
mkdir -p "$pages"
# The pages keep their paths, so the same links work in the repository and on the site.
cd "$here/../../.."
git ls-files LICENSE '*README.md' 'distribution/tests/*.md' distribution/docs ':!*/src/*' | tar -cf - -T - | tar -C "$pages" -xf -
PYTHONDONTWRITEBYTECODE=1 exec mkdocs build --strict --config-file "$here/mkdocs.yml"
