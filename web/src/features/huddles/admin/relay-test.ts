// Tests a TURN server by sending data between two relay-only connections in this browser.

export type TurnResult =
  "works" | "stunWorks" | "invalid" | "unreachable" | "wrongSecret" | "rejected" | "noData";

/** A browser waits much longer for a server that drops its packets. */
const STEP_MS_MAX = 8_000;

/** For a `stun:` URL, checks only that the server reports the browser's public address. */
export async function testServer(server: RTCIceServer & { urls: string }): Promise<TurnResult> {
  const isStun = /^stuns?:/i.test(server.urls);
  const connections: RTCPeerConnection[] = [];
  const connect = () => {
    const connection = new RTCPeerConnection({
      iceServers: [server],
      iceTransportPolicy: isStun ? "all" : "relay",
    });
    connections.push(connection);
    return connection;
  };
  try {
    const sender = connect();
    const channel = sender.createDataChannel("test");
    const offer = await describe(sender, isStun ? "srflx" : "relay");
    if (typeof offer === "string") return offer;
    if (isStun) return "stunWorks";
    const receiver = connect();
    receiver.ondatachannel = ({ channel: echo }) => {
      echo.onmessage = ({ data }) => echo.send(data);
    };
    await receiver.setRemoteDescription(offer);
    const answer = await describe(receiver, "relay");
    if (typeof answer === "string") return answer;
    const echoed = new Promise<TurnResult>((resolve) => {
      channel.onopen = () => channel.send("test");
      channel.onmessage = () => resolve("works");
      setTimeout(resolve, STEP_MS_MAX, "noData");
    });
    await sender.setRemoteDescription(answer);
    return await echoed;
  } catch (error) {
    // The constructor rejects a URL that the browser cannot use.
    if (connections.length === 0) return "invalid";
    throw error;
  } finally {
    for (const connection of connections) connection.close();
  }
}

/** Returns the offer or answer with a candidate of the wanted type, or why the server provided none. */
async function describe(
  connection: RTCPeerConnection,
  wanted: "srflx" | "relay",
): Promise<RTCSessionDescription | TurnResult> {
  const errorCodes: number[] = [];
  connection.addEventListener("icecandidateerror", ({ errorCode }) => errorCodes.push(errorCode));
  let hasCandidate = false;
  const gathered = new Promise((resolve) => {
    connection.onicecandidate = ({ candidate }) => {
      hasCandidate ||= candidate?.type === wanted;
      // A server with IPv4 and IPv6 gives several candidates, and only one of them may work.
      if (candidate === null) resolve(undefined);
      else if (hasCandidate) setTimeout(resolve, 1_000);
    };
    setTimeout(resolve, STEP_MS_MAX);
  });
  await connection.setLocalDescription();
  await gathered;
  return (hasCandidate && connection.localDescription) || diagnose(errorCodes);
}

/** The codes below 700 are the server's STUN errors. Browsers use 701 for a server that does not respond. */
function diagnose(errorCodes: readonly number[]): TurnResult {
  if (errorCodes.includes(401)) return "wrongSecret";
  return errorCodes.some((code) => code >= 300 && code < 700) ? "rejected" : "unreachable";
}
