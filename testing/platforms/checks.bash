# The checks that all platforms share. They run in a directory that `run` has prepared, also inside a sandbox or a virtual
# machine, and with the Bash 3.2 of macOS. A JAVA argument is a command that starts a JVM, with its flags.

QUICK=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
NATIVE=--enable-native-access=ALL-UNNAMED

# Fails unless the last command's output matches the extended regular expression.
printed() { # PATTERN
    grep -E -m 1 "$1" output || { cat output && echo "FAILED: expected \"$1\"" && exit 1; }
}

never_printed() { # PATTERN
    ! grep -E "$1" output || { echo "FAILED: did not expect \"$1\"" && exit 1; }
}

exits() { # STATUS COMMAND...
    local status=0
    "${@:2}" 2>&1 </dev/null | cat >output || status=$?
    [ $status = "$1" ] || { cat output && echo "FAILED with status $status: ${*:2}" && exit 1; }
}

library() { # STEPS JAVA...
    local steps
    read -ra steps <<<"$1"
    exits 0 "${@:2}" "${QUICK[@]}" -cp programs.jar Library "${steps[@]}"
}

# Has a JVM with the agent call a server on $JAVA, the JVM of the machine itself.
agent() { # OPTIONS JAVA...
    rm -f seed
    "$JAVA" "${QUICK[@]}" $NATIVE -Daddress="${ADDRESS:-127.0.0.1}" -cp programs.jar Library serve >server 2>&1 &
    local server=$!
    until [ -s seed ]; do
        kill -0 $server || { cat server && exit 1; }
        sleep 0.2
    done
    (exits 0 "${@:2}" "${QUICK[@]}" "-javaagent:dunlin-agent.jar=key-file=cluster.key,join=$(cat seed),wait=180s,log=info${1:+,$1}" \
        -cp classes Client) || { kill $server && exit 1; }
    wait $server || { cat server && exit 1; }
    printed echoed
}

tutorial() { # JAVA...
    exits 0 "$@" "${QUICK[@]}" -cp programs.jar Balance
    printed 'web1=5, web2=5'
    exits 0 "$@" "${QUICK[@]}" -cp programs.jar Greeters
    printed 'Bonjour from node two'
}
