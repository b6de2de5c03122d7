# shellcheck shell=bash disable=SC2154 # .ci/run sets is_listing
# Draws the jobs of jobs.txt, and runs them.
# shellcheck source=steps.sh
source .ci/steps.sh

# Prints the classes that the profile "long" extends or that take a seed, in the modules that a pattern of git selects.
long_tests() { git grep -lE '@Tag\("long"\)|"natrium\.[a-z]+\.(seeds?|seconds|rounds)"|StressTime' -- "$@" | sed -n 's,.*/\(.*Test\)\.java$,\1,p' | sort -u; }

parts_of() { # job
  case $1 in
    fault) sed -n '/^var faultTable/,/^}/s/^\t"\([^"]*\)":.*/\1/p' "$tests/churn/faults_rows.go" | grep -vx roll ;;
    case) "$tests/cases/run.py" "$server" search --list ;;
    quick-case) "$tests/cases/run.py" "$server" always --list ;;
    planted) basename -s .patch "$tests"/planted/*.patch ;;
    long) long_tests ':!plugins/jetstream/src' ':!distribution/tests/integration' ;;
    longest) long_tests plugins/jetstream/src distribution/tests/integration ;;
    upgrade) printf '%s\n' "${releases[@]:0:${#releases[@]}-1}" ;;
  esac
}

# Prints "NAME WEIGHT MINUTES MACHINES COMMAND" for each job. The weights give each row its share of the time.
all_jobs() {
  local name share minutes machines command parts part
  sed '/^#/d; /^$/d' .ci/jobs.txt | while read -r name share minutes machines command; do
    parts=('')
    [[ $name != *:\* ]] || mapfile -t parts < <(parts_of "${name%:*}")
    [ ${#parts[@]} -gt 0 ] || refuse "cannot list the parts of $name"
    for part in "${parts[@]}"; do
      echo "${name%\*}$part $((share * 100000 / minutes / ${#parts[@]})) $minutes ${machines/any/standard,device,pod,large,slow-disk} ${command//\$part/$part}"
    done
  done
}

# Prints "NAME@MACHINE WEIGHT MINUTES" for each machine of the jobs that are wanted.
candidates() { # wanted...
  local name weight minutes suited machine wanted
  all_jobs | while read -r name weight minutes suited _; do
    read -ra suited <<<"${suited//,/ }"
    for machine in "${suited[@]}"; do
      for wanted in "${@:-$name}"; do
        [[ $wanted == *@* ]] || wanted+=@$machine
        if [[ ${wanted#*@} == "$machine" ]] && { [[ $wanted == @* ]] || is_named "$name" "${wanted%@*}"; }; then
          echo "$name@$machine $((weight / ${#suited[@]})) $minutes"
        fi
      done
    done
  done
}

search() { # minutes job...
  local job minutes table start end unseeded='case|quick-case|planted|upgrade|cli-on-cluster|speed-since-first'
  if $is_listing && [[ ! ${1:-} =~ ^[0-9]+$ ]]; then set -- 1 "$@"; fi
  [[ ${1:-} =~ ^[1-9][0-9]{0,5}$ ]] || refuse "--search needs a number of minutes"
  for job in "${@:2}"; do
    table=$(candidates "${job%=*}")
    [ -n "$table" ] || refuse "no job of .ci/jobs.txt suits \"$job\""
    [[ $job != *=* || ($job =~ =[1-9][0-9]{0,8}$ && ${table%% *} == "${job%=*}" && $# -eq 2) ]] ||
      refuse "a seed is a number, and follows one whole job with its machine, such as ${table%% *}=7"
  done
  [[ ${2:-} == *=* ]] || table=$(candidates "${@:2}")
  if $is_listing; then awk '{ printf "%3d minutes  %s\n", $3, $1 }' <<<"$table" && exit; fi
  [[ ${2:-} == *=* ]] || awk -v most="$1" '$3 <= most { fits = 1 } END { exit !fits }' <<<"$table" || refuse "each of these jobs takes over $1 minutes"
  begin build
  if [[ ${2:-} == *=* ]]; then
    start_job "$2" "${table##* }"
    return
  fi
  end=$((SECONDS + 60 * $1))
  # Only jobs that usually end in time are drawn.
  while read -r job minutes < <(awk -v left=$((end - SECONDS + 30)) -v seed="$SRANDOM" 'BEGIN { srand(seed % 2147483647) }
      NF && $3 * 60 <= left && rand() * (sum += $2) < $2 { drawn = $1 " " $3 } END { if (drawn) print drawn }' <<<"$table"); do
    start=$SECONDS
    start_job "$job=$((1000000 + SRANDOM % 999000000))" "$minutes"
    # Nothing new comes of a job that takes no seed, lacks a tool or cannot even start.
    if [[ $job =~ ^($unseeded)[:@] || ${report[-1]} == "ci: not tried"* || (${report[-1]} == "ci: FAILED"* && $((SECONDS - start)) -lt 5) ]]; then
      table=$(awk -v job="$job" '$1 != job' <<<"$table")
    fi
  done
}

start_job() { attempt "$1" $((4 * $2 + 10)) "--search $2 $1" run_job "$1"; } # job minutes

run_job() { # name@machine=seed
  local name=${1%@*} seed=${1#*=} machine=${1#*@} jobs
  machine=${machine%=*} jobs=$(all_jobs)
  export TMPDIR=$CI_EVIDENCE # the stores and logs that a failed tester keeps
  use_jdk
  (eval "$(awk -v name="$name" '$1 == name { $1 = $2 = $3 = $4 = ""; print }' <<<"$jobs")")
}

# The commands of jobs.txt.
rig() { "$tests/rig/machine.sh" "$machine" "$tests/$1/run.sh" "$server" "${@:2}"; }
churn() { rig churn one -seed "$seed" "$@"; }
differential() { need reference && rig differential one -seed "$seed" "$@"; }
migration() { need reference && rig migration "$1" -seed "$seed" "${@:2}"; }
java_test() { # class[#method] maven-option...
  local modules phase=test
  modules=$(git ls-files "*/${1%#*}.java" | sed 's,/src/test/.*,,' | sort -u | paste -sd,)
  [[ $modules != *tests/integration* ]] || phase=package
  mvn -B -ntp $phase -pl "$modules" -am -Dtest="$1" -Dsurefire.failIfNoSpecifiedTests=false -Dtests.jit=-XX:TieredStopAtLevel=4 \
    -Dnatrium.{test,fuzz,soak,crash}.seed="$seed" "${@:2}"
}
