# The steps of the scenarios that deploy examples/kubernetes, in the namespace "shop".
# shellcheck disable=SC2154 # The caller sets $home.

# Runs the first command of the manual's page that contains each text, so that the page cannot go out of date.
from_page() { # TEXT...
    local page=docs/library/kubernetes.md text line
    for text in "$@"; do
        line=$(grep '^    ' "$home/$page" | grep -Fm 1 -- "$text") || fail "$page has no command with '$text'"
        eval "$line"
    done
}

label_example_namespace() {
    from_page 'helm install' 'label namespace shop dunlin/encryption=permissive' >/dev/null
    await_admission
}
