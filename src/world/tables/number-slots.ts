// Where the row with a number lies. No call takes long, and the garbage collector never looks at any of it.
//
// Numbers that were given out one after the other, as those of players and items, take 4 bytes each and no search: 1,024 in a
// row make a stretch. All others lie in hash tables, which take 20 to 40 bytes each.
// Source: open addressing with linear probing; what follows a removed entry moves up, so that there are no tombstones.
const PART_SHIFT = 26;
const PARTS: number = 1 << (32 - PART_SHIFT);
const FIRST_BITS = 3;

const STRETCH_BITS = 10;
const STRETCH: number = 1 << STRETCH_BITS;
const STRETCH_MASK: number = STRETCH - 1;
/** Fewer take less memory in a hash table. */
const LEFT_MIN: number = STRETCH >> 5;

interface Stretch {
  /** Each slot and one; 0 where nothing lies. */
  readonly slots: Int32Array;
  count: number;
}

class NumberPart {
  /** How full it gets before it grows, in 128ths. */
  readonly #full: number;
  /** Each number with its slot and one behind it, so that a look reads one place in memory; 0 where nothing lies. */
  #pairs: Float64Array = new Float64Array(2 << FIRST_BITS);
  #mask: number = (1 << FIRST_BITS) - 1;
  #count = 0;

  /** Parts fill up alike. Each grows at another moment, from half full to three quarters, so that no insert waits for several. */
  constructor(place: number) {
    this.#full = 64 + (place >> 1);
  }

  get(key: number, hash: number): number {
    const pairs = this.#pairs;
    const mask = this.#mask;
    let at = hash & mask;
    for (;;) {
      const slot = pairs[at * 2 + 1] as number;
      if (slot === 0 || pairs[at * 2] === key) return slot - 1;
      at = (at + 1) & mask;
    }
  }

  set(key: number, slot: number, hash: number): void {
    const pairs = this.#pairs;
    const mask = this.#mask;
    let at = hash & mask;
    while (pairs[at * 2 + 1] !== 0 && pairs[at * 2] !== key) at = (at + 1) & mask;
    const isNew = pairs[at * 2 + 1] === 0;
    pairs[at * 2] = key;
    pairs[at * 2 + 1] = slot + 1;
    if (!isNew) return;
    this.#count += 1;
    if (this.#count * 128 > (mask + 1) * this.#full) this.#grow();
  }

  delete(key: number, hash: number): void {
    const pairs = this.#pairs;
    const mask = this.#mask;
    let hole = hash & mask;
    while (pairs[hole * 2 + 1] !== 0 && pairs[hole * 2] !== key) hole = (hole + 1) & mask;
    if (pairs[hole * 2 + 1] === 0) return;
    this.#count -= 1;
    for (let at = (hole + 1) & mask; pairs[at * 2 + 1] !== 0; at = (at + 1) & mask) {
      const home = mixed(pairs[at * 2] as number) & mask;
      if (((at - home) & mask) < ((at - hole) & mask)) continue;
      pairs[hole * 2] = pairs[at * 2] as number;
      pairs[hole * 2 + 1] = pairs[at * 2 + 1] as number;
      hole = at;
    }
    pairs[hole * 2 + 1] = 0;
  }

  #grow(): void {
    const pairs = this.#pairs;
    this.#pairs = new Float64Array(pairs.length * 2);
    this.#mask = pairs.length - 1;
    this.#count = 0;
    for (let at = 0; at < pairs.length; at += 2) {
      if (pairs[at + 1] === 0) continue;
      const key = pairs[at] as number;
      this.set(key, (pairs[at + 1] as number) - 1, mixed(key));
    }
  }
}

/** Most small tables have nothing in most of their parts. */
const NOTHING = new NumberPart(0);

export class NumberSlots {
  readonly #stretches: (Stretch | undefined)[] = [];
  readonly #parts: NumberPart[] = new Array<NumberPart>(PARTS).fill(NOTHING);
  /** What was asked last, since a call reads and changes the same row several times: no number equals the first. */
  #lastKey = Number.NaN;
  #lastSlot = -1;

  /** -1 when there is none. */
  get(key: number): number {
    if (key === this.#lastKey) return this.#lastSlot;
    const slot = this.#find(key);
    this.#lastKey = key;
    this.#lastSlot = slot;
    return slot;
  }

  #find(key: number): number {
    const whole = key | 0;
    if (whole === key && whole >= 0) {
      const stretch = this.#stretches[whole >> STRETCH_BITS];
      if (stretch !== undefined) return (stretch.slots[whole & STRETCH_MASK] as number) - 1;
    }
    const hash = mixed(key);
    return (this.#parts[hash >>> PART_SHIFT] as NumberPart).get(key, hash);
  }

  set(key: number, slot: number): void {
    this.#lastKey = Number.NaN;
    const stretch = this.#stretchOf(key) ?? this.#begin(key);
    if (stretch === undefined) return this.#setHashed(key, slot);
    const at = key & STRETCH_MASK;
    if (stretch.slots[at] === 0) stretch.count += 1;
    stretch.slots[at] = slot + 1;
  }

  delete(key: number): void {
    this.#lastKey = Number.NaN;
    const stretch = this.#stretchOf(key);
    if (stretch === undefined) return this.#deleteHashed(key);
    const at = key & STRETCH_MASK;
    if (stretch.slots[at] === 0) return;
    stretch.slots[at] = 0;
    stretch.count -= 1;
    if (stretch.count < LEFT_MIN) this.#end(key >> STRETCH_BITS, stretch);
  }

  clear(): void {
    this.#lastKey = Number.NaN;
    this.#stretches.length = 0;
    this.#parts.fill(NOTHING);
  }

  #stretchOf(key: number): Stretch | undefined {
    const whole = key | 0;
    return whole === key && whole >= 0 ? this.#stretches[whole >> STRETCH_BITS] : undefined;
  }

  /** A stretch begins when the one before it is half full. */
  #begin(key: number): Stretch | undefined {
    const whole = key | 0;
    if (whole !== key || whole < 0) return undefined;
    const place = whole >> STRETCH_BITS;
    if (place > 0 && (this.#stretches[place - 1]?.count ?? 0) < STRETCH / 2) return undefined;
    const stretch: Stretch = { slots: new Int32Array(STRETCH), count: 0 };
    for (let at = 0; at < STRETCH; at++) {
      const slot = this.#find((place << STRETCH_BITS) + at);
      if (slot < 0) continue;
      this.#deleteHashed((place << STRETCH_BITS) + at);
      stretch.slots[at] = slot + 1;
      stretch.count += 1;
    }
    this.#stretches[place] = stretch;
    return stretch;
  }

  /** The first one stays, and the last one is still being filled. */
  #end(place: number, { slots }: Stretch): void {
    if (place === 0 || this.#stretches[place + 1] === undefined) return;
    this.#stretches[place] = undefined;
    for (let at = 0; at < STRETCH; at++) {
      if (slots[at] !== 0) this.#setHashed((place << STRETCH_BITS) + at, (slots[at] as number) - 1);
    }
  }

  #setHashed(key: number, slot: number): void {
    const hash = mixed(key);
    const place = hash >>> PART_SHIFT;
    if (this.#parts[place] === NOTHING) this.#parts[place] = new NumberPart(place);
    (this.#parts[place] as NumberPart).set(key, slot, hash);
  }

  #deleteHashed(key: number): void {
    const hash = mixed(key);
    (this.#parts[hash >>> PART_SHIFT] as NumberPart).delete(key, hash);
  }
}

/** Mixes a safe integer or a decimal into 32 bits. The highest ones, which are mixed best, choose the part. */
function mixed(value: number): number {
  const low = value | 0;
  const whole =
    low === value
      ? low
      : low ^ Math.imul((value / 4294967296) | 0, 0x85ebca6b) ^ ((value - Math.trunc(value)) * 2147483648);
  const hash = Math.imul(whole, 0x9e3779b1);
  return hash ^ (hash >>> 15);
}
