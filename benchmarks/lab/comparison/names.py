"""The overlays by the names that commands and records use."""

from . import balanced, overlays

OVERLAYS: dict[str, type[overlays.Overlay]] = {
    "dunlin": overlays.Dunlin, "dunlin-encrypted": overlays.EncryptedDunlin, "dunlin-relayed": overlays.RelayedDunlin,
    "before": overlays.EarlierDunlin, "before-encrypted": overlays.EarlierEncryptedDunlin,
    "kernel": overlays.KernelVxlan, "docker": overlays.DockerVxlan,
    "c-relay": overlays.CRelay, "c-relay-encrypted": overlays.EncryptingCRelay,
    "wireguard-go": overlays.WireGuardGo, "nebula-relayed": overlays.RelayedNebula,
    "dunlin-balanced": balanced.BalancedDunlin, "docker-balanced": balanced.BalancedDocker,
}
