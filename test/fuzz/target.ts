// Defines a target of the fuzzer, and lists all targets.
//
// Each file of `targets/` exports a `draw`. The seed alone decides a case, so `--from SEED --cases 1` repeats it.
import { InvalidInputError } from '../../src/base/errors.ts';
import type { Random } from '../../src/base/random.ts';

/** `stopped` means that a node noticed a lie of another member, and ended itself. */
export type Verdict = 'taken' | 'refused' | 'stopped';

/** Gives one mutated input to a parser, and checks the result. Any exception is a failure. */
export type Case = () => Verdict | Promise<Verdict>;

/** Makes the input of a case. This may play a whole game first, so it gets more time than the case. */
export type Draw = (random: Random, seed: number) => Case | Promise<Case>;

/** `cases` is the size of a whole run. */
export const TARGETS: Readonly<Record<string, { readonly cases: number; readonly about: string }>> = {
  players: { cases: 70_000, about: 'frames between players and gateways, with the arguments of calls' },
  clients: { cases: 7_000, about: "realms and the world's time, as the TypeScript client reads them" },
  links: { cases: 30_000, about: 'handshakes and streams of frames between nodes' },
  peers: { cases: 140_000, about: 'messages between nodes, and all that they carry' },
  messages: { cases: 50_000, about: 'messages about realms, poses and publishes, and batches in etcd' },
  replication: { cases: 7_000, about: 'false messages to running members of groups and regions' },
  journals: { cases: 20_000, about: 'write-ahead logs' },
  checkpoints: { cases: 35_000, about: 'checkpoints, checksums of outcomes, and audit logs' },
  states: { cases: 3_500, about: 'saved states of groups, regions and the CRDT store' },
  maps: { cases: 10_000, about: 'Tiled and LDtk files, kept maps and chunks' },
  levels: { cases: 8_000, about: 'glTF files, heightmaps and packed levels' },
  typed: { cases: 50_000, about: "spans, amounts and times that staff type, settings' values, zones and versions" },
  stores: { cases: 4_000, about: 'webhooks and answers of stores' },
  'sign-ins': { cases: 2_000, about: 'answers of an OpenID Connect provider to the console' },
  seals: { cases: 50_000, about: "keys, cookies, orders' tags, and small files under a checksum" },
  texts: { cases: 8_000, about: 'encodings, CSV, JSON, topologies and their records of lost sites' },
  addresses: { cases: 25_000, about: 'e-mail addresses and codes' },
  backups: { cases: 7_000, about: 'objects of a continuous backup, and the list of a backup folder' },
  ciphers: { cases: 14_000, about: 'encrypted objects, their names, and backup keys' },
  downloads: { cases: 1_500, about: 'downloads of an interrupted restore' },
  plans: { cases: 6_000, about: 'plans of servers and restores, lists of lost work, and notes about a backup' },
};

export function moduleOf(target: string): string {
  return new URL(`targets/${target}.ts`, import.meta.url).href;
}

/** Only `parse` may refuse, and only with one of `refusals`. `check` throws unless the value is valid. */
export function judge<Value>(
  parse: () => Value,
  check: (value: Value) => unknown,
  refusals: readonly (new (...words: never[]) => Error)[] = [InvalidInputError],
): Verdict {
  let value: Value;
  try {
    value = parse();
  } catch (cause) {
    if (refusals.some((refusal) => cause instanceof refusal)) return 'refused';
    throw cause;
  }
  check(value);
  return 'taken';
}

/** Works like `judge`, for a parser that waits. */
export async function judgeLater<Value>(
  parse: () => Promise<Value>,
  check: (value: Value) => unknown,
  refusals?: Parameters<typeof judge>[2],
): Promise<Verdict> {
  const [ended] = await Promise.allSettled([parse()]);
  const settled = (): Value => {
    if (ended.status === 'rejected') throw ended.reason;
    return ended.value;
  };
  return judge(settled, check, refusals);
}
