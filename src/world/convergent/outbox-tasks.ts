// Outbox tasks: commands that features of the CRDT store send to features in a log, until they are answered.
//
// A feature calls `errand` while it changes its state, and both are in one record. Every copy holds the outbox task, so
// that another one does it when the first is gone. It may therefore be done more than once: the command must be
// one that changes nothing the second time. `services/store/store-outbox` sends them.
import { ByteReader, ByteWriter, octetsOf, octetText } from '../../base/bytes.ts';
import { done } from '../../base/errors.ts';
import { branchOf } from '../../protocols/crdt/dot-store.ts';
import { mapOf, type ORMap } from '../../protocols/crdt/or-map.ts';
import { MVRegister } from '../../protocols/crdt/registers.ts';
import type { Key } from '../../protocols/crdt/scalars.ts';
import { shape } from '../../wire/calls/call-shape.ts';
import { encodeExactly, type Infer, integer, list, nothing, object, octets, text } from '../../wire/schema.ts';
import { query } from '../core/feature.ts';
import { type ConvergentFeature, convergentFeature, type ErrandCall, update, type UpdateContext } from './feature.ts';

export const ERRANDS = 'errands';
/** So many are told at once. */
export const ERRANDS_TOLD_MAX = 64;
/**
 * So many wait at a copy, some 30 MB. With a million players a day that is half an hour in which no log answers.
 * Beyond it a command that wants one more is refused, and may be repeated; events of logs still add theirs.
 */
const ERRANDS_MAX = 100_000;
const ID_MAX = 40;
/** Of any index in a journal. */
const PLACE_DIGITS = 12;
const CALL_MAX = 64;
const ARGS_BYTES_MAX = 1_024;

type OutboxTasks = ORMap<MVRegister>;

const id = text(1, ID_MAX);
const reported = object({
  id,
  /** Whose copy it began at: that one does it, the others if it does not. */
  replica: integer(1, Number.MAX_SAFE_INTEGER),
  /** A command for services, `feature.call`. */
  call: text(1, CALL_MAX),
  args: octets(ARGS_BYTES_MAX),
});
export type OutboxTask = Infer<typeof reported>;
/** Those behind the one with this id, in the order of their ids; from the beginning where it is empty. `count`: of all. */
export const pendingTasks = shape(
  object({ after: text(0, ID_MAX) }),
  object({ errands: list(reported, ERRANDS_TOLD_MAX), count: integer(0, Number.MAX_SAFE_INTEGER) }),
  [],
);
export const settleTasks = shape(list(id, ERRANDS_TOLD_MAX), nothing, []);

export const errands: ConvergentFeature<OutboxTasks> = convergentFeature({
  name: ERRANDS,
  promise: 'convergent',
  version: 1,
  type: mapOf(MVRegister),
  commands: {
    settle: update('service', settleTasks, (all: OutboxTasks, ids, context) => {
      for (const each of ids) all.remove(context.replica, each);
      return done(null);
    }),
  },
  queries: {
    pending: query('service', pendingTasks, (all: OutboxTasks, { after }) => {
      const next = firstBehind(after, branchOf(all.state.store).keys());
      return done({ errands: next.map((key) => read(key, String(all.at(key).values[0]))), count: all.size });
    }),
  },
});

/** There is no room for one more: the command that wants it is not done, and may be repeated. */
export class TooManyTasks extends Error {}

/** The target can't take an errand, so the command that has it is refused. The caller gets the message. */
export class UnfitTarget extends Error {}

export class DecimalTarget extends UnfitTarget {
  constructor(call: string) {
    super(`${call} takes a t.decimal, and an errand has none: count its smallest unit in a t.int, as 15 for 0.15`);
  }
}

export class UnlistedTarget extends UnfitTarget {
  constructor(feature: string) {
    super(`this call needs the stock feature "${feature}": add \`${feature}\` to \`stock\` in the world file`);
  }
}

/** Adds outbox tasks at one copy. Of equal ones only the last one waits: the log does the second time nothing anyhow. */
export class TaskOutbox {
  /** What waited when it was added last, by what it says; it may be done by now. */
  readonly #ids = new Map<string, string>();
  readonly #max: number;

  constructor(max: number = ERRANDS_MAX) {
    this.#max = max;
  }

  /**
   * Throws `InvalidInputError` for arguments that are not what the call's schema says, or are too many; `TooManyTasks`
   * unless it `mustFit`.
   */
  add<Args>(
    all: OutboxTasks,
    { name, args: schema }: ErrandCall<Args>,
    o: {
      readonly args: Args;
      readonly number: number;
      readonly context: Pick<UpdateContext, 'order' | 'replica'>;
      readonly mustFit: boolean;
    },
  ): void {
    const { order, replica: by } = o.context;
    const args = encodeExactly(schema, o.args);
    const said = octetText(new ByteWriter().varint(by).text(name).bytes(args).finish());
    // As texts they stand in the order in which they were made.
    const place = String(order).padStart(PLACE_DIGITS, '0');
    const errand = { id: `${by}.${place}.${o.number}`, replica: by, call: name, args };
    reported.parse(errand, 'errand');
    // The former one may have been asked before this command changed anything: so the new one takes its place.
    const former = this.#ids.get(said);
    if (former !== undefined && all.has(former)) all.remove(by, former);
    if (!o.mustFit && all.size >= this.#max) throw new TooManyTasks();
    all.at(errand.id).set(by, said);
    if (this.#ids.size >= this.#max) this.#ids.clear();
    this.#ids.set(said, errand.id);
  }
}

/** The first ones in the order of their ids, without sorting all. */
function firstBehind(after: string, ids: Iterable<Key>): readonly string[] {
  const next: string[] = [];
  for (const id of ids) {
    const key = String(id);
    if (key <= after || (next.length === ERRANDS_TOLD_MAX && key > (next.at(-1) ?? ''))) continue;
    next.splice(next.findLastIndex((other) => other < key) + 1, 0, key);
    if (next.length > ERRANDS_TOLD_MAX) next.pop();
  }
  return next;
}

function read(key: string, value: string): OutboxTask {
  const reader = new ByteReader(octetsOf(value));
  return { id: key, replica: reader.varint(), call: reader.text(CALL_MAX), args: reader.bytes(ARGS_BYTES_MAX) };
}
