// Turns the variables of `make bench` into the series to measure.

/** @typedef {Record<string, string | undefined>} Variables */

/** The systems that each series measures, and the variables that affect it besides QUICK. */
export const SERIES = {
  chat: { systems: ["chatterbox", "ejabberd"], variables: ["ROUNDS", "SYSTEMS", "LOADS", "WINDOW"] },
  commit: { systems: ["chatterbox", "etcd", "nats"], variables: ["ROUNDS", "SYSTEMS"] },
  failover: { systems: ["chatterbox", "etcd"], variables: ["ROUNDS", "SYSTEMS"] },
  team: { systems: ["chatterbox"], variables: ["PEOPLE", "CONNECTED", "STEPS", "WINDOW", "PATIENCE"] },
  import: { systems: ["chatterbox"], variables: ["MESSAGES"] },
  archive: { systems: ["chatterbox"], variables: ["ROUNDS"] },
  history: { systems: ["chatterbox"], variables: ["HISTORY"] },
};

/** The tables show these two. Any other variable would make the documented method untrue. */
const PUBLISHABLE = ["ROUNDS", "MESSAGES"];

/** @type {(env: Variables, variable: string, known: string[]) => string[]} */
function choices(env, variable, known) {
  const chosen = env[variable] ? env[variable].split(",") : known;
  const unknown = chosen.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`${variable}: '${unknown}' is unknown or was removed; choose from ${known.join(", ")}`);
  return chosen;
}

/** The variables that are set and affect this series. @type {(series: string, env: Variables) => Variables} */
export function variablesOf(series, env) {
  const names = ["QUICK", ...SERIES[series].variables].filter((name) => env[name]);
  return Object.fromEntries(names.map((name) => [name, env[name]]));
}

/** @type {(series: string, variables: Variables) => void} */
export function requireFullRun(series, variables) {
  const name = Object.keys(variables).find((name) => !PUBLISHABLE.includes(name));
  if (name) throw new Error(`cannot publish a run with ${name}; measure SERIES=${series} without it`);
}

/** Throws if a variable is invalid. @type {(env: Variables) => string[]} */
export function selectSeries(env) {
  const chosen = choices(env, "SERIES", Object.keys(SERIES));
  const systems = choices(env, "SYSTEMS", [...new Set(Object.values(SERIES).flatMap((one) => one.systems))]);
  const selected = Object.keys(SERIES).filter(
    (name) => chosen.includes(name) && SERIES[name].systems.some((system) => systems.includes(system)),
  );
  if (selected.length === 0) throw new Error(`SERIES=${env.SERIES} measures none of SYSTEMS=${env.SYSTEMS}`);
  if (env.PUBLISH) for (const name of selected) requireFullRun(name, variablesOf(name, env));
  return selected;
}
