# A policy that admits only one caller, and only to the application's port, keeps its meaning. Its calls stay unencrypted.
# Needs: programs control
# shellcheck disable=SC2154 # The caller sets $here.
allowed_ports='tcp dport 8080'
# shellcheck source=network-policy.bash
. "$here/scenarios/network-policy.bash"
require_clear_text
