// Registers: one in which the last write wins, and one that keeps all writes of which none saw the other.
import { NO_DOT, type Row, rowOf } from './dot-store.ts';
import { checkValue, stampAfter, type Value } from './scalars.ts';
import { PlaceView, type Shape, State, type StateLocation } from './state.ts';

/** A register in which the last write wins, by a hybrid logical clock. In a tie, the higher replica number wins. */
export class LWWRegister<V extends Value = Value> extends PlaceView {
  static readonly shape: Shape = { codes: [4], holds: 'stamped' };

  constructor(place: StateLocation = new State(LWWRegister.shape)) {
    super(place);
  }

  /** Returns the register at a location in a state. */
  static at(place: StateLocation): LWWRegister {
    return new LWWRegister(place);
  }

  /** The winning value, or `undefined` if none was written. */
  get value(): V | undefined {
    const row = this.#newest();
    return row === NO_DOT ? undefined : (this.state.dots.value(row) as V);
  }

  /**
   * Writes a value, and returns the delta. `nowMs` is in Unix milliseconds. The write beats all writes that this copy
   * has seen, even if its clock is behind.
   */
  set(replica: number, value: V, nowMs: number): State {
    const { dots } = this.state;
    const stamp = stampAfter(dots.stamp(this.#newest()), nowMs);
    return this.state.write(this.place, replica, checkValue(value), stamp);
  }

  #newest(): Row {
    const { dots } = this.state;
    let newest = rowOf(this.place.store);
    // Replicas ascend, so of equal stamps the last one wins.
    for (let row = dots.next(newest); row !== NO_DOT; row = dots.next(row)) {
      if (dots.stamp(row) >= dots.stamp(newest)) newest = row;
    }
    return newest;
  }
}

/** A multi-value register. It keeps concurrent writes side by side, until a later write replaces them. */
export class MVRegister<V extends Value = Value> extends PlaceView {
  static readonly shape: Shape = { codes: [5], holds: 'value' };

  constructor(place: StateLocation = new State(MVRegister.shape)) {
    super(place);
  }

  /** Returns the register at a location in a state. */
  static at(place: StateLocation): MVRegister {
    return new MVRegister(place);
  }

  /** The current values, ordered by replica. There are several after concurrent writes. */
  get values(): readonly V[] {
    const { dots } = this.state;
    const values: V[] = [];
    for (let row = rowOf(this.place.store); row !== NO_DOT; row = dots.next(row)) values.push(dots.value(row) as V);
    return values;
  }

  /** Replaces all values that this copy has seen. Returns the delta to send to other copies. */
  set(replica: number, value: V): State {
    return this.state.write(this.place, replica, checkValue(value));
  }
}

// Registers of a number that only goes one way: the highest, or the lowest, that was ever written.

/** A register that keeps the highest number ever written, such as a high score. */
export class MaxRegister extends PlaceView {
  static readonly shape: Shape = { codes: [11], holds: 'value' };

  constructor(place: StateLocation = new State(MaxRegister.shape)) {
    super(place);
  }

  /** Returns the register at a location in a state. */
  static at(place: StateLocation): MaxRegister {
    return new MaxRegister(place);
  }

  /** The highest number, or `undefined` if none was written. */
  get value(): number | undefined {
    return extremeOf(this.place, Math.max);
  }

  /** Writes the number if it's higher than the current one. Returns the delta, which is empty otherwise. */
  set(replica: number, value: number): State {
    return setExtreme(this.place, replica, value, Math.max);
  }
}

/** A register that keeps the lowest number ever written, such as the time of a first visit. */
export class MinRegister extends PlaceView {
  static readonly shape: Shape = { codes: [12], holds: 'value' };

  constructor(place: StateLocation = new State(MinRegister.shape)) {
    super(place);
  }

  /** Returns the register at a location in a state. */
  static at(place: StateLocation): MinRegister {
    return new MinRegister(place);
  }

  /** The lowest number, or `undefined` if none was written. */
  get value(): number | undefined {
    return extremeOf(this.place, Math.min);
  }

  /** Writes the number if it's lower than the current one. Returns the delta, which is empty otherwise. */
  set(replica: number, value: number): State {
    return setExtreme(this.place, replica, value, Math.min);
  }
}

type Choose = (a: number, b: number) => number;

function extremeOf({ state: { dots }, store }: StateLocation, choose: Choose): number | undefined {
  let extreme: number | undefined;
  for (let row = rowOf(store); row !== NO_DOT; row = dots.next(row)) {
    const value = Number(dots.value(row));
    extreme = extreme === undefined ? value : choose(extreme, value);
  }
  return extreme;
}

function setExtreme(place: StateLocation, replica: number, value: number, choose: Choose): State {
  const extreme = extremeOf(place, choose);
  const isNews = extreme === undefined || choose(extreme, checkValue(value)) !== extreme;
  return isNews ? place.state.write(place, replica, value) : place.state.unchanged();
}
