# Reads Surefire's reports. Sourced by .ci/run, in which each step adds its name to the names of its reports.

# Prints the source files of the test classes whose names match the patterns, and fails if one matches nothing.
sources() { # PATTERN...
    local pattern
    for pattern in "$@"; do
        git ls-files --cached --others --exclude-standard "*/src/test/java/*/$pattern.java" | grep . || fail "there is no test class $pattern"
    done
}

# Fails unless each class has a report with tests, none of them skipped, so that neither a tag nor a missing program can
# silently remove a test from CI. The exceptions are a kernel that answers no ping on its own loopback, which is not our
# failure (docs/adr/0009), a machine without CPU quotas, and those that only the step
# newest-docker can test.
require_ran() { # REPORT_SUFFIX SOURCES
    local source class report excuses='kernel answers no IPv4 echo request|no control group for CPU quotas'
    is_debian_root || return 0
    [ "$1" = newest-docker ] || excuses+="|Docker's CLI needs API"
    [ -n "$2" ] || fail "no test classes were selected"
    for source in $2; do
        class=${source#*/src/test/java/}
        class=${class%.java}
        report=${source%%/src/test/java/*}/target/surefire-reports/TEST-${class//\//.}${1:+-$1}.xml
        grep -qs '<testcase' "$report" || fail "$class did not run"
        if grep '<skipped' "$report" | grep -Ev "$excuses"; then
            fail "tests of $class were skipped, although their requirements are installed"
        fi
    done
}

# Prints the number of tests in the reports that are newer than the file, and how many of them were skipped.
count_tests() { # FILE
    find . -path '*/target/surefire-reports/TEST-*.xml' -newer "$1" -exec cat {} + |
        awk '/<testcase / { all++ } /<skipped/ { skipped++ } END { if (all) print all " tests, " skipped + 0 " of them skipped" }'
}

# Modules are built in parallel, so a failure can be far from the end of the log. This repeats it there.
show_failures() { # FILE
    local report
    while read -r report; do
        grep -Es -A 40 '<<< (FAILURE|ERROR)!$' "$report" | grep -Ev '^\s+at (org\.|java\.base)' | cut -c1-400 | head -n 25 || true
    done < <(find . -path '*/target/surefire-reports/*.txt' -newer "$1")
}
