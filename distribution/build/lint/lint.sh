#!/bin/bash
# Lints every script that exempt-scripts.txt does not list, and type-checks the Python that is no test.
# The tools are installed on first use, in $NATRIUM_LINT_TOOLS or ~/.cache/natrium-lint.
# Java is checked by "mvn verify -Pfull".
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "$here/../../.."
tools=${NATRIUM_LINT_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/natrium-lint}

python_packages=(ruff==0.17.9 mypy==2.5.0)
node_packages=(eslint@10.17.0 @eslint/js@10.0.1 globals@17.16.0)
shellcheck_version=0.11.0

python=() typed=() shell=() javascript=() go=()
while IFS= read -r file; do
  [ -f "$file" ] || continue
  case $file in
    *.py) python+=("$file") ;;
    *.sh) shell+=("$file") ;;
    *.js | *.mjs | *.cjs) javascript+=("$file") ;;
    *.go) go+=("$file") ;;
    *.java | *.md) ;;
    *)
      case $(head -c 64 "$file" | tr -d '\0' | sed -n 1p) in
        '#!'*python*) python+=("$file") ;;
        '#!'*[/\ ]sh* | '#!'*bash*) shell+=("$file") ;;
      esac
      ;;
  esac
done < <(git -c core.quotePath=false ls-files --cached --others --exclude-standard | grep -vxFf "$here/exempt-scripts.txt")

for file in "${python[@]}"; do
  case $file in
    distribution/tests/cases/* | */src/test/* | */test_*.py | *_test.py) ;;
    *) typed+=("$file") ;;
  esac
done

# The directory for a set of pinned packages. Another version gets another directory.
directory() { echo "$tools/$1-$(echo "${@:2}" | cksum | cut -d' ' -f1)"; }

failed=()
run() {
  local name=$1
  shift
  "$@" || failed+=("$name")
}

if [ ${#python[@]} -gt 0 ]; then
  venv=$(directory python "$(python3 --version)" "${python_packages[@]}")
  if [ ! -x "$venv/bin/mypy" ] || [ ! -x "$venv/bin/ruff" ]; then
    python3 -m venv "$venv"
    "$venv/bin/pip" install --quiet --disable-pip-version-check "${python_packages[@]}"
  fi
  run Ruff "$venv/bin/ruff" check --quiet --no-cache --config "$here/ruff.toml" "${python[@]}"
  # One at a time: scripts in different directories may have the same name.
  for file in "${typed[@]}"; do
    run "mypy($file)" "$venv/bin/mypy" --config-file "$here/mypy.ini" --cache-dir "$venv/cache" "$file"
  done
fi

if [ ${#shell[@]} -gt 0 ]; then
  prefix=$(directory shellcheck "$shellcheck_version")
  if [ ! -x "$prefix/bin/shellcheck" ] && command -v micromamba >/dev/null; then
    micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "shellcheck=$shellcheck_version" >/dev/null
  fi
  if ! shellcheck=$(PATH=$prefix/bin:$PATH command -v shellcheck); then
    echo "lint: install ShellCheck, or micromamba to have it installed" >&2
    exit 2
  fi
  run ShellCheck "$shellcheck" --external-sources --source-path=SCRIPTDIR "${shell[@]}"
fi

if [ ${#javascript[@]} -gt 0 ]; then
  prefix=$(directory node "${node_packages[@]}")
  if [ ! -x "$prefix/node_modules/.bin/eslint" ]; then
    npm install --prefix "$prefix" --no-audit --no-fund --ignore-scripts --loglevel=error "${node_packages[@]}" >/dev/null
  fi
  # The configuration finds its imports beside itself.
  cp "$here/eslint.config.mjs" "$prefix/"
  run ESLint "$prefix/node_modules/.bin/eslint" --config "$prefix/eslint.config.mjs" --max-warnings 0 "${javascript[@]}"
fi

# A file of a Go module is vetted with its package, any other by itself.
declare -A vetted
for file in "${go[@]}"; do
  target=$(basename "$file")
  [ "$(go -C "$(dirname "$file")" env GOMOD)" = /dev/null ] || target=.
  unit=$(dirname "$file")/$target
  [ -z "${vetted[$unit]:-}" ] || continue
  vetted[$unit]=1
  run "go vet($unit)" go -C "$(dirname "$file")" vet "$target"
done

echo "lint: ${#python[@]} Python (${#typed[@]} typed), ${#shell[@]} shell, ${#javascript[@]} JavaScript, ${#go[@]} Go files"
if [ ${#failed[@]} -gt 0 ]; then
  echo "lint: failed: ${failed[*]}" >&2
  exit 1
fi
