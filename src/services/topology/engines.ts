// Lists the studio's own servers that a world uses, by purpose.
//
// A topology names them under `engines`; where it names none the world does without, or with what is built in.
import { parseArchiveAddress, parseEngineAddress, postgresServers, type TlsFiles } from '../../base/engine-address.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { object, type Schema, text } from '../../wire/schema.ts';

const ADDRESS_MAX = 1_000;
const NONE = '';

export interface Engines {
  /** Tables to query: `sqlite:FILE` or `postgres://...`. */
  readonly archive?: string;
  /** What carries events between regions, for other programs to read: `kafka://...`. */
  readonly events?: string;
  /** What gateways have in common: `redis://...`. */
  readonly cache?: string;
  /** What keeps the logs of groups whose `log` is `etcd`: `etcd://...`. */
  readonly log?: string;
}

/** Each returns the TLS files that an address names, or throws `InvalidInputError` for an invalid address. */
const TLS_FILES: Readonly<Record<keyof Engines, (address: string, subject: string) => TlsFiles>> = {
  archive: parseArchiveAddress,
  events: (address, subject) => parseEngineAddress('kafka', address, subject).files,
  cache: (address, subject) => parseEngineAddress('redis', address, subject).files,
  log: (address, subject) => parseEngineAddress('etcd', address, subject).files,
};

export type EnginePurpose = keyof typeof TLS_FILES;
export const enginePurposes: readonly EnginePurpose[] = Object.keys(TLS_FILES) as EnginePurpose[];

const address: Schema<string> = text(0, ADDRESS_MAX);
const described: Schema<Record<EnginePurpose, string>> = object({
  archive: address,
  events: address,
  cache: address,
  log: address,
});

/** Leaves out the purposes without an address. Throws `InvalidInputError`. */
export const engines: Schema<Engines> = {
  ...described,
  parse(input, path) {
    const none = Object.fromEntries(enginePurposes.map((purpose) => [purpose, NONE]));
    const isObject = typeof input === 'object' && input !== null && !Array.isArray(input);
    const all = described.parse(isObject ? { ...none, ...input } : (input ?? none), path);
    const used = enginePurposes.filter((purpose) => all[purpose] !== NONE);
    for (const purpose of used) TLS_FILES[purpose](all[purpose], `${path}.${purpose}`);
    return Object.fromEntries(used.map((purpose) => [purpose, all[purpose]]));
  },
};

/** The files that these name, for whoever wants to look at them early. Throws `InvalidInputError` for an address that is none. */
export function engineFiles(used: Engines): readonly TlsFiles[] {
  return enginePurposes.flatMap((purpose) => {
    const given = used[purpose] ?? NONE;
    return given === NONE ? [] : [TLS_FILES[purpose](given, `The address for ${purpose}`)];
  });
}

/** Parses options such as `archive=sqlite:`. The address `none` removes that engine from the world. */
export function enginesIn(words: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    words.map((word) => {
      const [purpose = '', ...rest] = word.split('=');
      const given = rest.join('=');
      if (!enginePurposes.some((known) => known === purpose) || given === '') {
        // What was given may have a password in it.
        throw new InvalidInputError(
          `An engine is named as PURPOSE=ADDRESS or PURPOSE=none, with ${enginePurposes.join(', ')} for PURPOSE`,
        );
      }
      // A world that has another one keeps it: its archive says what is wrong, and all else goes on.
      if (/^postgres(?:ql)?:/.test(given)) postgresServers(given, `The address for ${purpose}`);
      return [purpose, given === 'none' ? NONE : given];
    }),
  );
}
