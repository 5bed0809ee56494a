// The lab's private network: one switch, to which the test and every host are connected.
//
// The switch has a network namespace of its own. Chromium drops its connections whenever an interface appears
// in its namespace, so a new host would otherwise help it to fail over.

import { sh } from "./shell.mjs";

/** Reserved for documentation (RFC 5737). */
const SUBNET = "192.0.2";

/** The address of the test, its browsers, the DNS server and the CA. */
export const TEST_ADDRESS = `${SUBNET}.1`;

/** @type {(number: number) => string} */
export const addressOf = (number) => `${SUBNET}.${number}`;

/** Creates the switch, connects the test to it, and makes the test use the lab's DNS server. */
export function createNetwork() {
  return sh(`
    ip netns add switch
    ip -n switch link add name switch up type bridge
    ip link add eth0 type veth peer name test netns switch
    ip -n switch link set test master switch up
    ip link set eth0 addrgenmode none
    ip address add ${TEST_ADDRESS}/24 dev eth0
    ip link set eth0 up
    ip route add default dev eth0
    echo "nameserver ${TEST_ADDRESS}" >/run/resolv.conf
    # With systemd-resolved, this is a link into /run, which is empty here.
    target=$(realpath -m /etc/resolv.conf)
    [ -e "$target" ] || install -D /dev/null "$target"
    mount --bind /run/resolv.conf "$target"`);
}

/**
 * Creates the network namespace `id`. The MAC address follows from the IP address, so a replacement host is
 * reachable at once, as after a gratuitous ARP.
 * @type {(id: string, address: string) => Promise<string>}
 */
export function connect(id, address) {
  const mac = `02:00:00:00:00:${Number(address.split(".")[3]).toString(16).padStart(2, "0")}`;
  return sh(`
    ip netns add ${id}
    ip -n ${id} link add eth0 address ${mac} type veth peer name ${id} netns switch
    ip -n switch link set ${id} master switch up
    ip -n ${id} address add ${address}/24 dev eth0
    ip -n ${id} link set lo up
    ip -n ${id} link set eth0 up
    ip -n ${id} route add default via ${TEST_ADDRESS}`);
}

/** Gives a host another IP address, as DHCP does. @type {(id: string, address: string) => Promise<string>} */
export const readdress = (id, address) =>
  sh(`
    ip -n ${id} -4 address flush dev eth0
    ip -n ${id} address add ${address}/24 dev eth0
    ip -n ${id} route add default via ${TEST_ADDRESS}
    ip neighbour flush all
    ip -all netns exec ip neighbour flush all`);

/** @type {(id: string) => Promise<string>} */
export const disconnect = (id) => sh(`ip -n switch link delete ${id} && ip netns delete ${id}`);

/**
 * Replaces the firewall of the namespace `id`. The rules are in nftables syntax. They apply neither to loopback
 * nor to ARP, so a dropped packet causes no "host unreachable" error.
 * @type {(id: string, rules: {input?: string[], output?: string[]}) => Promise<string>}
 */
export function setFirewall(id, { input = [], output = [] }) {
  // Outgoing packets are dropped at the switch, because a local rule would report an error to the sender.
  const atSwitch = `
    table netdev ${id}
    delete table netdev ${id}
    table netdev ${id} {
      chain output {
        type filter hook ingress device ${id} priority 0
        ${["meta protocol arp accept", ...output].join("\n")}
      }
    }`;
  const atHost = `
    flush ruleset
    table inet firewall {
      chain input {
        type filter hook input priority 0
        ${["iif lo accept", ...input].join("\n")}
      }
    }`;
  return sh(
    `echo "$1" | ip netns exec switch nft -f -; echo "$2" | ip netns exec ${id} nft -f -`,
    atSwitch,
    atHost,
  );
}
