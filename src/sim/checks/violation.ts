// The first broken promise of a run: which invariant, at whom, in words.
//
// Every checker of a run reports to the same `Verdicts`; `run.ts` stops when there is one.

/**
 * - `ES` one leader per term, by a majority of votes; `OWN` it commits by counting only entries of its
 *   own term; `MV` one durable vote per term, before anybody hears of it.
 * - `CFG` members change in single steps, each after the one before it is committed.
 * - `LM` log matching; `LC` leader completeness; `CI` what is committed never changes.
 * - `CQ` what is called held or committed is on the disks that it is said to be on.
 * - `SMS` same index, same command, reply and state everywhere; `EO` applied at most once.
 * - `MT` `MC` `MA` term, commit and applied index never go back; `ORD` snapshot, applied, commit, last
 *   in order; `TIME` the log's time never runs backwards, nor away with one wrong clock; `BND` bounded
 *   queues and files.
 * - `GOLD` gold and items as minted; `TRUTH` what clients were told; `LIN` what they read and when.
 * - `STALE` a primary serves in an epoch after a later one has; `BOUND` a read is older than it may be;
 *   `TAIL` what a promotion lost was not set aside; `EFFECT` what is not committed has left a region;
 *   `EVENT` events are lost, doubled or out of order; `HOP` an ask is handed on twice.
 * - `VISIT` a regional feature doesn't get `joined` and `left` in turn.
 * - `RARE` a rare item is claimed twice, or made twice or of no claim.
 * - `GUILD` a guild has not one leader, or a player is in two.
 * - `SAGA` a saga is done or undone by half, does a step twice, or does not end; `LOCK` two players have a lock at
 *   once, or who waits for it does not get it.
 * - `RANK` an index gives another order or rank than sorting all rows.
 * - `PATH` a creature walks over a blocked tile, or doesn't arrive though a path exists.
 * - `WALL` a player passes a wall or is seen beyond it, walks too fast on a map, or is corrected although honest.
 * - `MOVE` a client or a primary loses a move on a map, or a change of speed.
 * - `STAY` a player has two stays, a confirmed `move` is lost, or one plot is in sight of another.
 * - `STAFF` a call by staff is made twice, not at all, or before a second person has confirmed it.
 * - `ABUSE` staff take more than there is, or act without a reason, as a player, on their own player, above their role, or alone beyond a limit.
 * - `SANCTION` a log accepts what it knows to be forbidden, or never learns of it.
 * - `REQUEST` a request is decided twice, has no reply or two, or a player makes it directly.
 * - `MIRROR` a mirror shows a state that was never committed, goes back, or doesn't catch up.
 * - `PARTY` a player has two parties or tickets, or a ticket is matched twice or split.
 * - `ZONE` a move between zones loses or doubles a row, a command or an event, or never ends; or two logs serve a tile.
 * - `TRAVEL` a move between realms loses or doubles goods, a row, a call or a fare, or leaves its player in the wrong realm.
 * - `CHARACTER` another account or a banned one opens a character's session, or a character lacks its account's sanction.
 * - `IDENTITY` after a restore or a loss, a number of a player or session is given out again, or an old token works.
 * - `STAY` a player is had by a region under what his gateway did not give it, under less than before, or
 *   after the end of it; or is let go before another one has him. `SPEED` he is had where he can't have
 *   gone since he last leapt, or is put back as too fast and was not, where nothing is wrong.
 * - `LOOK` a rule reaches players who were not near, or can't have walked there; `TAKEN` a thing has two takers, or makes
 *   no item or two; `LEG` a player is shown a thing as no majority has it, or as it was before.
 * - `REPLAY` a log that is replayed from its beginning comes to something else; `KEEP` a change of code loses
 *   what players had.
 * - `OUTCOME` a copy goes on after its replay contradicts its record, or after it contradicts most other copies.
 * - `HISTORY` no node has a part of an audit log any more; `GROW` an accepted change of the topology doesn't finish.
 * - `DIE` a process ends for no reason that the faults give; `FORGET` a start that lost memory.
 * - `LEAD` `SERVE` `CHANGE` `CONVERGE` `CALM`: liveness once faults have ended, or in spite of those allowed.
 *   `PLACE` who is in the world stands in one region then, and `GHOST` is seen where he is, by those near.
 *   `SEEN` players see exactly the things around them; `TURN` beasts go on after a promotion, and forget nobody.
 *   `ROT` who has become something else than the other members stops by himself.
 */
export type Invariant =
  | 'ES'
  | 'OWN'
  | 'MV'
  | 'CFG'
  | 'LM'
  | 'LC'
  | 'CI'
  | 'CQ'
  | 'SMS'
  | 'EO'
  | 'MT'
  | 'MC'
  | 'MA'
  | 'ORD'
  | 'TIME'
  | 'BND'
  | 'GOLD'
  | 'TRUTH'
  | 'LIN'
  | 'DIE'
  | 'FORGET'
  | 'STALE'
  | 'BOUND'
  | 'TAIL'
  | 'EFFECT'
  | 'EVENT'
  | 'VISIT'
  | 'HOP'
  | 'STAY'
  | 'SPEED'
  | 'RARE'
  | 'GUILD'
  | 'SAGA'
  | 'LOCK'
  | 'RANK'
  | 'PATH'
  | 'WALL'
  | 'MOVE'
  | 'STAY'
  | 'STAFF'
  | 'ABUSE'
  | 'SANCTION'
  | 'REQUEST'
  | 'CHARACTER'
  | 'MIRROR'
  | 'PARTY'
  | 'ZONE'
  | 'TRAVEL'
  | 'IDENTITY'
  | 'LOOK'
  | 'TAKEN'
  | 'LEG'
  | 'OUTCOME'
  | 'REPLAY'
  | 'KEEP'
  | 'BACK'
  | 'TIMER'
  | 'HISTORY'
  | 'GROW'
  | 'LEAD'
  | 'SERVE'
  | 'CHANGE'
  | 'CONVERGE'
  | 'CALM'
  | 'PLACE'
  | 'GHOST'
  | 'SEEN'
  | 'TURN'
  | 'ROT';

const LIVENESS: readonly Invariant[] = [
  'GROW',
  'LEAD',
  'SERVE',
  'CHANGE',
  'CONVERGE',
  'CALM',
  'PLACE',
  'GHOST',
  'SEEN',
  'TURN',
  'ROT',
];

export interface Violation {
  readonly invariant: Invariant;
  readonly what: string;
}

export class Verdicts {
  #first: Violation | undefined;
  #isOver = false;

  get first(): Violation | undefined {
    return this.#first;
  }

  /** Nothing more is looked at. */
  get isOver(): boolean {
    return this.#isOver;
  }

  broken(invariant: Invariant, what: string): void {
    if (this.#isOver) return;
    this.#first = { invariant, what };
    this.#isOver = true;
  }

  /** Whatever comes later is no matter of this run. */
  end(): void {
    this.#isOver = true;
  }
}

export function isLiveness({ invariant }: Violation): boolean {
  return LIVENESS.includes(invariant);
}
