# shellcheck shell=sh
# Functions with which .ci/run and .ci/coverage run suites side by side. A lane is a background command whose output
# goes to target/NAME.log.

began=$(date +%s)
running= # NAME:PID of each lane
failed=
scratch=

stage() {
    echo "==== $(($(date +%s) - began)) s: $*"
}

# Starts a lane. The arguments are its name and its command.
start() {
    lane=$1
    shift
    mkdir -p target
    "$@" >"target/$lane.log" 2>&1 &
    running="$running $lane:$!"
}

# Waits for the named lanes, and prints their output.
await() {
    for lane; do
        pid=${running#*" $lane:"}
        pid=${pid%% *}
        wait "$pid" || failed="$failed $lane"
        running=$(echo "$running" | sed "s/ $lane:$pid//")
        cat "target/$lane.log"
        stage "$lane has ended"
    done
}

# Starts a lane that runs a suite. The arguments are the suite, the lane, and further arguments of Maven.
# The lanes share the build directories, so they must not compile or copy a jar again. Incremental compilation rewrites
# its list of sources in each run, and a lane that read another lane's partial list would recompile everything.
start_suite() {
    suite=$1 lane=$2
    shift 2
    start "$lane" env LANE="$lane" .ci/suite "$suite" -Dmdep.skip -Dmaven.main.skip -Dmaven.resources.skip \
        -Dmaven.compiler.useIncrementalCompilation=false ${scratch:+"-Dtest.tmpdir=$scratch"} "$@"
}

# Prepares a built checkout for the lanes.
prepare_lanes() {
    tools=$(.ci/install-tools)
    PATH=$tools:$PATH
    # Each engine writes about 200 MB when it starts, which is faster in memory. The README's command uses a real disk.
    if [ "$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }')" -ge 8000000 ] 2>/dev/null; then
        scratch=$(mktemp -d /dev/shm/shareddb.XXXXXX)
    fi
    for family in mysql postgresql mongodb; do
        ./shareddb prepare --engine $family # The class cache halves the start time of each operator.
    done
}

# Runs the tests whose nodes tolerate a busy machine. These tests often wait, so three lanes share the processors.
run_features() {
    nodes='**/endtoend/*IT'
    postgresql='**/postgresql/**/*IT'
    moving='ImportIT, RollingUpgradeIT, AdoptionIT, External*IT, RecreatedOperatorIT' # These classes balance the lanes.
    start_suite features nodes -Dit.test="$nodes, $(except "$moving")" "$@"
    start_suite features postgresql-and-moving -Dit.test="$postgresql, $moving" "$@"
    start_suite features others -Dit.test="**/*IT, $(except "$nodes, $postgresql, $moving")" "$@"
    await others
    start_suite mysql-smoke mysql-smoke "$@"
    await mysql-smoke postgresql-and-moving nodes
}

except() {
    echo "!$1" | sed 's/, /, !/g'
}

# Prints Maven's summary of the failed tests in the given log. A summary's later lines hold the state of the nodes and
# the stack traces. A log without a summary shows its errors instead.
failures() {
    summary=$(sed -n '/^\[ERROR\] \(Failures\|Errors\): *$/,/^\[ERROR\] Tests run/p' "$1")
    printf '%s\n' "${summary:-$(grep -a '^\[ERROR\]' "$1")}" | cut -c 1-700 | head -n 15
}

# Prints the given process id and those of its descendants.
process_tree() {
    echo "$1"
    for child in $(pgrep -P "$1"); do
        process_tree "$child"
    done
}

# Stops the remaining lanes, and prints a summary.
finish() {
    status=$?
    for lane in $running; do
        process_tree "${lane#*:}" | xargs kill 2>/dev/null || true
        tail -n 40 "target/${lane%:*}.log"
        failed="$failed ${lane%:*}"
    done
    wait
    [ -z "$scratch" ] || rm -rf "$scratch" || true
    .ci/slowest
    for lane in $failed; do
        failures "target/$lane.log"
    done
    [ $status = 0 ] || failed=${failed:-" see the output above"}
    stage "end${failed:+; failed:$failed}"
}

trap finish EXIT
trap 'exit 130' INT TERM
