// Version 1 of `names`, which allowed only Latin letters, replays the logs of its time.
//
// `released-features.ts` lists it among the former features. Frozen: never change its rules or its messages.
// Invariant: a folded name has one owner, and a player has one name. So there are no more names than players.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CowMap } from '../../base/cow-map.ts';
import { CorruptionError, type Decision, done, rejected } from '../../base/errors.ts';
import { loadedInSlices, type Loading, savedMap, type Slices } from '../../base/slices.ts';
import { integer, nothing, nullable, object, text } from '../../wire/schema.ts';
import { command, type CommandContext, type Feature, query } from '../../world/core/feature.ts';

const latinName = text(3, 20, /^[A-Za-z0-9]+(?:[ '_-][A-Za-z0-9]+)*$/, "letters, digits, single ' _ -");
const named = object({ name: latinName });
const player = integer(1, Number.MAX_SAFE_INTEGER);

export interface Claim {
  readonly player: number;
  /** The name keeps the spelling of the claim. */
  readonly name: string;
}

export class Names1 {
  /** Holds the current claims by folded name, in claim order. */
  readonly #byName = new CowMap<string, Claim>();
  readonly #byPlayer = new Map<number, Claim>();

  ownerOf(name: string): number | undefined {
    return this.#byName.get(fold(name))?.player;
  }

  nameOf(player: number): string | undefined {
    return this.#byPlayer.get(player)?.name;
  }

  /** The name must be free, and the player must have none. */
  claim(claim: Claim): void {
    this.#byName.set(fold(claim.name), claim);
    this.#byPlayer.set(claim.player, claim);
  }

  /** Returns the claims in the order in which they were made. */
  claims(): Iterable<Claim> {
    return this.#byName.values();
  }

  /** Returns false if the player has no name. */
  release(player: number): boolean {
    const claim = this.#byPlayer.get(player);
    if (claim === undefined) return false;
    this.#byName.delete(fold(claim.name));
    return this.#byPlayer.delete(player);
  }

  save(writer: ByteWriter): void {
    writer.varint(this.#byName.size);
    for (const entry of this.#byName) saveClaim(writer, entry);
  }

  slices(): Slices {
    return savedMap(new ByteWriter(), this.#byName, saveClaim);
  }

  static *load(reader: ByteReader): Loading<Names1> {
    const names = new Names1();
    yield* loadedInSlices(reader, reader.varint(), () => {
      const claim = { player: reader.varint(), name: reader.text() };
      if (names.ownerOf(claim.name) !== undefined || names.nameOf(claim.player) !== undefined) {
        throw new CorruptionError(`the name ${claim.name} or its owner is saved twice`);
      }
      names.claim(claim);
    });
    return names;
  }
}

export const names1: Feature<Names1> = {
  name: 'names',
  stockName: 'names',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {
    claim: command('player', { args: named, value: named, refusals: ['name-taken', 'has-a-name'] }, applyClaim),
    release: command(
      'player',
      { args: nothing, value: nothing, refusals: ['no-name'] },
      (state: Names1, _none, { player }) => (state.release(player) ? done(null) : rejected('no-name')),
    ),
  },
  queries: {
    owner: query(
      'player',
      { args: named, value: object({ player: nullable(player) }), refusals: [] },
      (state: Names1, { name }) => done({ player: state.ownerOf(name) ?? null }),
    ),
    of: query(
      'player',
      { args: object({ player }), value: object({ name: nullable(latinName) }), refusals: [] },
      (state: Names1, { player }) => done({ name: state.nameOf(player) ?? null }),
    ),
  },
  create: () => new Names1(),
  advance() {},
  save: (state, writer) => state.save(writer),
  load: (reader) => Names1.load(reader),
  slices: (state) => state.slices(),
};

function saveClaim(writer: ByteWriter, [, { player, name }]: readonly [string, Claim]): void {
  writer.varint(player).text(name);
}

/** Players who claim their own name again keep its original spelling. */
function applyClaim(
  state: Names1,
  { name }: { readonly name: string },
  { player }: CommandContext,
): Decision<{ readonly name: string }, 'name-taken' | 'has-a-name'> {
  const owner = state.ownerOf(name);
  if (owner !== undefined && owner !== player) return rejected('name-taken');
  const standing = state.nameOf(player);
  if (standing === undefined) {
    state.claim({ player, name });
    return done({ name });
  }
  return owner === player ? done({ name: standing }) : rejected('has-a-name');
}

/** Returns the same key for names that people would confuse. The schema allows only ASCII. */
function fold(name: string): string {
  const lower = name.replace(/[A-Z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 32));
  return lower.replace(/[ '_]/g, '-');
}
