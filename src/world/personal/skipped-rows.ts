// Finds the skipped events that name a player, and blanks the player's texts in them.
//
// `find-rows.ts` and `edit-rows.ts` treat each such event as a row. The feature that takes the event says where it has
// players and texts. An erasure never drops an event, because it may carry gold or items of other players.
import { fromBase64Url, toBase64Url } from '../../base/base64url.ts';
import { ByteWriter } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { type EventShape, openEvent } from '../../wire/events/events.ts';
import { blankedIn, isAbout, type PersonalMarks, readableBy } from '../../wire/personal-marks.ts';
import type { PersonalRow, RowEdit, RowValues } from '../../wire/personal.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { EVENTS, type EventState } from '../core/events.ts';
import { goodsBrought, goodsWanted } from '../shards/events.ts';
import { itemVersionOf } from '../shards/item-events.ts';
import { asWrittenBy, EventShapes } from './event-shapes.ts';
import type { HeldFeature } from './declared-rows.ts';

/** No table of a feature can have this name. */
export const SKIPPED_ROWS = `${EVENTS}.$skipped`;

/** These events of shards carry another event, which waits for a player's goods. */
const CARRIERS: readonly string[] = [goodsWanted, goodsBrought].flatMap((event: EventShape<unknown>) => [
  event.name,
  itemVersionOf(event).name,
]);

interface MarkedEvent {
  readonly marks: PersonalMarks;
  readonly values: RowValues;
  readonly isStudios: boolean;
  /** Returns the whole event with other values. */
  bodyOf(values: RowValues): Uint8Array;
}

export function keepsEvents({ feature }: HeldFeature): boolean {
  return feature.name === EVENTS;
}

/** `holders` includes the removed features: their events wait for their return, too. */
export function skippedRowsOf(holders: readonly HeldFeature[], player: number): readonly PersonalRow[] {
  return openedSkipped(holders).flatMap(({ id, event, body, opened }): PersonalRow[] => {
    if (!isAbout(opened.marks, opened.values, player)) return [];
    const { marks, values } = opened;
    const shown = { of: SKIPPED_ROWS, key: id, row: { event, values: readableBy(marks, values, player) } };
    const changes = blankedIn(opened.isStudios ? asWrittenBy(player, marks, values) : marks, values, player);
    if (Object.keys(changes).length === 0) return [shown];
    const blanked = toBase64Url(opened.bodyOf({ ...values, ...changes }));
    return [{ ...shown, erased: { was: { sum: crc32c(body) }, set: { body: blanked } } }];
  });
}

interface OpenedEvent {
  readonly id: unknown;
  readonly event: string;
  readonly body: Uint8Array;
  readonly opened: NonNullable<ReturnType<typeof openMarked>>;
}

/** Lists the skipped events that can name players, with their values. */
export function openedSkipped(holders: readonly HeldFeature[]): readonly OpenedEvent[] {
  const state = holders.find(keepsEvents)?.state as EventState | undefined;
  const skipped = [...(state?.skipped.all ?? [])];
  if (skipped.length === 0) return [];
  const shapes = new EventShapes(
    holders.map(({ feature }) => feature),
    holders.find(keepsEvents)?.allKept,
  );
  return skipped.flatMap(({ id, event, body }) => {
    const opened = openMarked(shapes, body);
    return opened === undefined ? [] : [{ id, event, body, opened }];
  });
}

/** Returns whether the event has changed. IDs are used again, so the edit also has a checksum of the former bytes. */
export function editSkipped({ state }: HeldFeature, { key, was, set }: RowEdit): boolean {
  const { skipped } = state as EventState;
  const found = skipped.get(Number(key));
  const body = set?.['body'];
  if (found === undefined || typeof body !== 'string' || crc32c(found.body) !== was['sum']) return false;
  skipped.rewrite(found.id, fromBase64Url(body));
  return true;
}

/** Returns `undefined` for an event that no shape with marks can read. */
function openMarked(shapes: EventShapes, body: Uint8Array): MarkedEvent | undefined {
  try {
    const { name, args: reader } = openEvent(body);
    const { args, personal } = shapes.first(name) ?? {};
    if (args === undefined || personal === undefined) return undefined;
    const bytes = reader.rawView(reader.remaining);
    const { values, bytesOf } = personal.byName?.(bytes) ?? {
      values: decodeWith(args, bytes) as RowValues,
      bytesOf: (changed: RowValues) => encodeWith(args, changed),
    };
    const bodyOf = (changed: RowValues): Uint8Array => new ByteWriter().text(name).raw(bytesOf(changed)).finish();
    const opened = { marks: shapes.marksOf(name, values), values, bodyOf, isStudios: personal.erased !== undefined };
    return CARRIERS.includes(name) ? withCarried(opened, shapes) : opened;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

function withCarried(carrier: MarkedEvent, shapes: EventShapes): MarkedEvent {
  const bytes = carrier.values['event'];
  const carried = bytes instanceof Uint8Array ? openMarked(shapes, bytes) : undefined;
  if (carried === undefined) return carrier;
  return {
    marks: { ...carrier.marks, event: { kind: 'fields', of: carried.marks } },
    isStudios: false,
    values: { ...carrier.values, event: carried.values },
    bodyOf: (values) => carrier.bodyOf({ ...values, event: carried.bodyOf(values['event'] as RowValues) }),
  };
}
