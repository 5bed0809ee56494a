// A small internet of network namespaces. The test's own namespace has its switch and the cluster.

import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";

import { sh } from "../../../servers/src/shell.mjs";

/** Reserved for documentation (RFC 5737), and public as far as coturn's configuration is concerned. */
const PUBLIC = "198.51.100";

/** TCP connections to this address reach the test's loopback ports. */
export const SERVER_ADDRESS = `${PUBLIC}.1`;

let lastNumber = 1;

export async function createInternet() {
  // The commands below must never change the machine's real network.
  const isIsolated = process.ppid === 1 && Object.keys(networkInterfaces()).join() === "lo";
  assert.ok(isIsolated, "start this test with run.sh");
  await sh(`
    ip link add name internet address 02:00:00:00:00:01 up type bridge
    ip address add ${SERVER_ADDRESS}/24 dev internet
    ip route add default dev internet
    echo 1 >/proc/sys/net/ipv4/conf/internet/route_localnet
    nft 'table ip nat { chain in {
      type nat hook prerouting priority dstnat; ip daddr ${SERVER_ADDRESS} meta l4proto tcp dnat to 127.0.0.1; }; }'`);
}

export class Host {
  /** A host with a public address. */
  static async public() {
    const host = await Host.#create();
    host.publicAddress = host.address = `${PUBLIC}.${host.number}`;
    await sh(`
      ip link add name ${host.name} master internet up type veth peer name eth0 netns ${host.name}
      ip -n ${host.name} link set eth0 addrgenmode none`);
    await host.#configure(SERVER_ADDRESS);
    return host;
  }

  /**
   * A host behind a router of its own. The NAT is symmetric: each destination gets a random source port, which
   * defeats hole punching. `forwardedPort` is open for UDP and TCP.
   * @param {{forwardedPort?: number}} [options]
   */
  static async behindNat({ forwardedPort } = {}) {
    const router = await Host.public();
    const host = await Host.#create();
    const subnet = `192.168.${host.number}`;
    Object.assign(host, { address: `${subnet}.2`, publicAddress: router.address });
    const forward = `iif eth0 meta l4proto { tcp, udp } th dport ${forwardedPort} dnat to ${host.address};`;
    await router.sh(`
      ip link add name lan up type veth peer name eth0 netns ${host.name}
      ip -n ${host.name} link set eth0 addrgenmode none
      ip address add ${subnet}.1/24 dev lan
      echo 1 >/proc/sys/net/ipv4/ip_forward
      nft 'table ip nat {
        chain in { type nat hook prerouting priority dstnat; ${forwardedPort ? forward : ""} }
        chain out { type nat hook postrouting priority srcnat; oif eth0 masquerade fully-random; }; }'`);
    await host.#configure(`${subnet}.1`);
    return Object.assign(host, { router });
  }

  static async #create() {
    lastNumber += 1;
    const host = Object.assign(new Host(), { number: lastNumber, name: `host${lastNumber}` });
    await sh(`ip netns add ${host.name}; ip -n ${host.name} link set lo up`);
    return host;
  }

  #configure(gateway) {
    return this.sh(`
      ip link set eth0 up
      ip address add ${this.address}/24 dev eth0
      ip route add default via ${gateway}`);
  }

  /** The words that make a command run on this host. */
  get wrapper() {
    return ["ip", "netns", "exec", this.name];
  }

  /** @param {string} script */
  sh(script) {
    return sh(`${this.wrapper.join(" ")} sh -euc "$1"`, script);
  }

  /** Gives a public host a new address, as when a laptop changes networks. */
  async changeAddress() {
    await this.sh(`ip address delete ${this.address}/24 dev eth0`);
    lastNumber += 1;
    this.publicAddress = this.address = `${PUBLIC}.${lastNumber}`;
    await this.#configure(SERVER_ADDRESS);
  }

  /** Silently drops the UDP packets that reach this host or router, from either side. */
  blockUdp() {
    return this.sh(
      "nft 'table inet firewall { chain in { type filter hook prerouting priority raw; meta l4proto udp drop; }; }'",
    );
  }

  unblockUdp() {
    return this.sh("nft delete table inet firewall");
  }
}
