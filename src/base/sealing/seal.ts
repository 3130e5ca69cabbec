// Installs the guards for good, so that a package finds them when it copies a built-in function while it loads.
//
// The loaders of a studio's code call it, and so does `simulate`. Only a process with sealed code gets all guards.
import { CHANCE, guardsOf, refusingGuard, ruleTimeMs } from '../rule-guard.ts';
import { type Guard, install, localeGuard, type Machine, sealedGuard } from './guard.ts';
import { guardFormat, localeGuards } from './one-locale.ts';
import { isSealed, noteSealedCode, standIn } from './stand-in.ts';
import { utcGuards } from './utc-dates.ts';

const OF_CRYPTO =
  'randomBytes randomFill randomFillSync randomInt randomUUID randomUUIDv7 generateKeySync generateKeyPairSync generatePrimeSync';
const OF_OS =
  'arch availableParallelism cpus freemem homedir hostname loadavg machine networkInterfaces platform release tmpdir totalmem type uptime userInfo version';
const OF_PROCESS = 'cpuUsage memoryUsage resourceUsage';
const SETTING = 'write the value into your code, or keep it in a table';
const NO_VARIABLES: object = Object.freeze({});

let isGuarded = false;
let canSeal = false;
let askedVariables: Set<string> | undefined;

/** From now on, `names` collects the variables that a studio's own sealed modules read while they load. */
export function collectVariables(names: Set<string> | undefined): void {
  askedVariables = names;
}

/** Guards the clock, chance and timers. */
export function guardMachine(machine: Machine): void {
  if (!isGuarded) install(guardsOf(machine));
  isGuarded = true;
}

/** Also guards the time zone, the locale, the environment and Node's own modules. */
export function sealMachine(machine: Machine): void {
  if (canSeal) return;
  canSeal = true;
  noteSealedCode();
  guardMachine(machine);
  const { process: own, Date: date } = machine;
  guardFormat(machine);
  install([
    ...utcGuards(date),
    ...localeGuards(machine),
    ...temporalGuards(Reflect.get(machine, 'Temporal')),
    ...processGuards(own),
    { holder: date.prototype, name: 'constructor', guard: date },
    { holder: own, name: 'env', guard: hiddenFromRules(own.env) },
  ]);
  const { timeOrigin } = machine.performance;
  const get = (): number => (isSealed() ? 0 : timeOrigin);
  Object.defineProperty(machine.performance, 'timeOrigin', { configurable: true, get });
  own.getBuiltinModule('node:module').syncBuiltinESMExports();
}

function isSealedRule(): boolean {
  return isSealed() && standIn?.loads === undefined;
}

function processGuards(own: Machine['process']): readonly Guard[] {
  const [crypto, os] = [own.getBuiltinModule('node:crypto'), own.getBuiltinModule('node:os')];
  const nanos = (): bigint => BigInt(ruleTimeMs('process.hrtime()')) * 1_000_000n;
  // A package may make a secret for its effects while it loads, so it keeps real chance.
  const lacksSecrets = (): boolean => isSealed() && standIn?.loads !== 'package';
  return [
    ...OF_CRYPTO.split(' ').map((name) => refusingGuard(crypto, `crypto.${name}`, CHANCE, lacksSecrets)),
    ...OF_OS.split(' ').map((name) => refusingGuard(os, `os.${name}`, SETTING, isSealedRule)),
    ...OF_PROCESS.split(' ').map((name) => refusingGuard(own, `process.${name}`, SETTING, isSealedRule)),
    sealedGuard(own, 'uptime', () => ruleTimeMs('process.uptime()') / 1_000),
    sealedGuard(own.hrtime, 'bigint', nanos),
    sealedGuard(own, 'hrtime', ([since = [0, 0]]) => {
      const [seconds, rest] = since as readonly [number, number];
      const passed = nanos() - BigInt(seconds) * 1_000_000_000n - BigInt(rest);
      return [Number(passed / 1_000_000_000n), Number(passed % 1_000_000_000n)];
    }),
  ].flat();
}

/** Packages ask for variables such as DEBUG, so a rule finds none, and gets no error. */
function hiddenFromRules(variables: object): object {
  const seen = (): object => (isSealedRule() ? NO_VARIABLES : variables);
  return new Proxy(variables, {
    get: (_, name) => Reflect.get(seen(), noted(name)),
    set: (_, name, value) => Reflect.set(seen(), name, value),
    has: (_, name) => Reflect.has(seen(), noted(name)),
    deleteProperty: (_, name) => Reflect.deleteProperty(seen(), name),
    ownKeys: () => Reflect.ownKeys(seen()),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(seen(), name),
  });
}

function noted(name: string | symbol): string | symbol {
  if (isSealed() && standIn?.loads === 'own' && !(name in Object.prototype)) askedVariables?.add(String(name));
  return name;
}

interface TemporalClock {
  readonly Now: object;
  readonly Instant: {
    fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Record<string, () => unknown> };
  };
}

/** Node.js can be built or started without `Temporal`. */
function temporalGuards(temporal: unknown): readonly Guard[] {
  if (temporal === undefined) return [];
  const { Now: now, Instant: instants } = temporal as TemporalClock;
  const instant = () => instants.fromEpochMilliseconds(ruleTimeMs('Temporal.Now'));
  const zoned = (zone: unknown = 'UTC') => instant().toZonedDateTimeISO(zone);
  return [
    localeGuard(now, 'timeZoneId', () => 'UTC'),
    sealedGuard(now, 'instant', instant),
    sealedGuard(now, 'zonedDateTimeISO', ([zone]) => zoned(zone)),
    ...['Date', 'Time', 'DateTime'].map((kind) =>
      sealedGuard(now, `plain${kind}ISO`, ([zone]) => zoned(zone)[`toPlain${kind}`]?.()),
    ),
  ].flat();
}
