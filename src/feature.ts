// Exports `bluemarble/feature`, the API for hand-written features.
//
// Nobody inside imports it. docs/reference/feature-interface.md shows a whole feature that needs nothing else, and
// `bluemarble fault sim --world` runs it.
export { type ByteReader, ByteWriter } from './base/bytes.ts';
export { CowMap } from './base/cow-map.ts';
export { CorruptionError, type Decision, done, InvalidInputError, invariant, rejected } from './base/errors.ts';
export { type PlayerId, playerId } from './base/id.ts';
export { earlyMs, type Pace, paidAfter } from './base/pace.ts';
export type { Random } from './base/random.ts';
export { firstOf, loadedInSlices, type Loading, savedInSlices, savedMap, type Slices } from './base/slices.ts';
export { type Shape, shape } from './wire/calls/call-shape.ts';
export { askedBy, type CommandId, type EventShape } from './wire/events/events.ts';
export type { AckLevel } from './wire/calls/levels.ts';
export type { PromiseKind } from './wire/calls/feature-calls.ts';
export { STORE } from './wire/calls/levels.ts';
export type { Parcel } from './wire/calls/land-calls.ts';
export type { OwnCall, OwnCalls } from './wire/calls/feature-calls.ts';
export {
  boolean,
  distinct,
  type Infer,
  integer,
  list,
  nothing,
  nullable,
  object,
  octets,
  oneOf,
  type Schema,
  text,
} from './wire/schema.ts';
export { visibleText } from './wire/visible-text.ts';
export {
  type ConvergentDescription,
  type ConvergentFeature,
  convergentFeature,
  type ErrandCall,
  update,
  updateBy,
  type UpdateContext,
  type UpdateEventContext,
} from './world/convergent/feature.ts';
export type {
  Deed,
  Deed as Action,
  DrawDeed,
  DrawDeed as NextAction,
  Known,
  KnownGoods,
  KnownThing,
} from './world/test-players/deed.ts';
export {
  acknowledgedAt,
  atPace,
  type Caller,
  type Command,
  command,
  type CommandContext,
  type Emit,
  type EntryContext,
  type EventContext,
  type EventTaker,
  asFeature,
  type Feature,
  type GivenFeature,
  type HandWrittenFeature,
  type Keep,
  type NeededStates,
  type Query,
  query,
  type QueryContext,
  type Surroundings,
  surveyed,
  taker,
  type Tell,
  type TellRegion,
  type Travel,
  travelling,
  travelling as spends,
} from './world/core/feature.ts';
export { bookedAs, commandIn } from './world/ledger/booked.ts';
export type { Account, HeldItem, Holder, Ledger } from './world/ledger/ledger.ts';
export type { Locks } from './stock/locks.ts';
export { rewardOnce, rewardPaid } from './stock/rewards.ts';
export type { Fact } from './wire/staff/audit-log.ts';
export { RowChanges as Facts } from './world/tables/row-changes.ts';
export { isIdle } from './world/core/idle-promise.ts';
export { playerCalls } from './world/core/named-calls.ts';
export { type OutsideCall, type SagaEnded, type SagaFeature, sagaFeature } from './world/sagas/feature.ts';
export {
  type Known as KnownToSaga,
  Saga,
  saga,
  type SagaOptions,
  type StepCall,
  type StepOptions,
} from './world/sagas/saga.ts';
export { Timers } from './world/sagas/timers.ts';
