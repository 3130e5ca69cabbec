// Checks the options of `parties()` while a world file loads. Each error says what to write.
import { InvalidInputError } from '../base/errors.ts';
import { fieldsOf, isWithin } from './given-options.ts';

/** The players of a full party fit into one event, and into one row of a mirror. */
export const PARTY_MEMBERS_MAX = 40;
export const QUEUE_NAME_MAX = 32;
/** Each queue's name is part of the world's description, which clients load. */
const QUEUES_MAX = 200;

/** The options of `parties()`. */
export interface PartyOptions<Queue extends string = string> {
  /** How many members a party may have, from 2 to 40. */
  readonly max: number;
  /** The queues by name. `size` is the number of players in a match, from 1 to `max`. */
  readonly queues?: Readonly<Record<Queue, { readonly size: number }>>;
}

export interface PartySizes {
  readonly max: number;
  /** The number of players in a match, by the queue's name. */
  readonly queues: ReadonlyMap<string, number>;
}

const EXAMPLE = 'write parties({ max: 5, queues: { vault: { size: 3 } } })';

/** Node runs world files without checking their types. Throws `InvalidInputError`. */
export function readPartyOptions(options: unknown): PartySizes {
  const { max, queues = {} } = fieldsOf(options, { owner: 'parties()', example: EXAMPLE }, ['max', 'queues']);
  if (!isWithin(max, 2, PARTY_MEMBERS_MAX)) {
    throw new InvalidInputError(`max of parties() must be a whole number from 2 to ${PARTY_MEMBERS_MAX}: ${EXAMPLE}`);
  }
  const named = Object.entries(fieldsOf(queues, { owner: 'queues of parties()', example: EXAMPLE }));
  if (named.length > QUEUES_MAX) {
    throw new InvalidInputError(`parties() has ${named.length} queues: keep ${QUEUES_MAX} at most`);
  }
  return { max, queues: new Map(named.map(([name, queue]) => [name, sizeOf(name, queue, max)])) };
}

function sizeOf(name: string, queue: unknown, max: number): number {
  if (!/^[\w-]+$/.test(name) || name.length > QUEUE_NAME_MAX) {
    throw new InvalidInputError(`"${name}" can't name a queue: use 1 to ${QUEUE_NAME_MAX} letters, digits, _ or -`);
  }
  const { size } = fieldsOf(queue, { owner: `the queue "${name}"`, example: EXAMPLE }, ['size']);
  if (isWithin(size, 1, max)) return size;
  throw new InvalidInputError(`the size of the queue "${name}" must be a whole number from 1 to max, which is ${max}`);
}
