// Chat: players talk to those nearby, to their region or to the whole world.
//
// Players call it. Guarantee: regional. A region's channel is part of its log. On the world channel, each region orders
// its own messages and sends them to the others as events. Every region sorts them by time, then region, then number.
// So an isolated region keeps chatting, and all regions show the same history once it reconnects.
// 1. One region's messages on the world channel appear everywhere in the order in which they were sent.
// 2. Each channel keeps its newest `CHAT_HISTORY_MAX` messages. The world channel keeps that many per region.
// 3. Each player has a rate limit, measured by the log's time.
// 4. Only nearby players who see the speaker get a message of `near`. The log keeps it for reports, and no query shows it.
//
// This feature is written by hand, like the ledger. With tables, a message costs a region's log a sixth more. Also, a
// `too-fast` rejection forgets silent speakers, but a studio's rule can't change state when it rejects.
import { type ByteReader, ByteWriter } from '../base/bytes.ts';
import { CorruptionError, type Decision, done, rejected } from '../base/errors.ts';
import type { Pace } from '../base/pace.ts';
import { lastWithin } from '../base/reached-limits.ts';
import { atOnce, type Loading, type Slices } from '../base/slices.ts';
import type { EventShape } from '../wire/events/events.ts';
import type { PersonalRow, RowEdit } from '../wire/personal.ts';
import {
  CHAT_HISTORY_MAX,
  chatHistory,
  type ChatMessage,
  chatMessage,
  say,
  type SentMessage,
} from '../wire/calls/regional-calls.ts';
import { type Infer, integer, list, object } from '../wire/schema.ts';
import { NEAR_PUSH, nearPushOf } from '../wire/space/nearby.ts';
import { RowChanges } from '../world/tables/row-changes.ts';
import {
  atPace,
  command,
  type CommandContext,
  type EventContext,
  type Feature,
  query,
  taker,
} from '../world/core/feature.ts';
import { isIdle, vouched } from '../world/core/idle-promise.ts';
import { PLAYER_MARK, TEXT_MARK } from '../world/hooks/personal-rules.ts';
import { UndoLog } from '../world/tables/undo-log.ts';
import { Speakers } from './chat-speakers.ts';

export const REGION_CHANNEL = 'region';
export const WORLD_CHANNEL = 'world';
const NEAR_CHANNEL = 'near';
const NEAR_METRES = 30;
/** Speakers of `near` share this many histories, so a busy place doesn't push out all evidence of a quiet one. */
const NEAR_HISTORIES = 16;
/** These histories lie among the world's, under numbers that no region has. So the saved form stays the same. */
const FIRST_NEAR_ORIGIN: number = 2 ** 48;
export const SAY_PACE: Pace = { everyMs: 1_000, burst: 5 };
/** This text replaces an erased message, because a message can't be empty. */
const BLANK = '-';

type History = readonly ChatMessage[];

export interface Chat {
  region: History;
  /** Holds a history for each region's number, including this region's, and those of `near`. */
  world: Map<number, History>;
  readonly speakers: Speakers;
  readonly undoLog: UndoLog;
  readonly facts: RowChanges;
}

/** Carries a message on the world channel to another region. */
export const chatHeard: EventShape<ChatMessage> = {
  name: 'chat.heard',
  args: chatMessage,
  personal: { marks: { player: { kind: 'player' }, text: { kind: 'text', blank: BLANK } } },
};

export const chat: Feature<Chat> = vouched<Feature<Chat>>({
  name: 'chat',
  stockName: 'chat',
  promise: 'regional',
  version: 1,
  needs: [],
  commands: { say: atPace(SAY_PACE, command('player', say, applySay)) },
  queries: {
    history: query('player', chatHistory, (state: Chat, { channel }) => {
      if (channel === REGION_CHANNEL) return done(state.region);
      return channel === WORLD_CHANNEL ? done(merged(state.world)) : rejected('unknown-channel');
    }),
  },
  pushes: { said: chatMessage },
  events: [taker(chatHeard, hear)],
  create,
  advance() {},
  [isIdle]: () => true,
  faultUndoLog: ({ undoLog }) => undoLog,
  save(state, writer) {
    for (const part of atOnce(slices(state))) writer.raw(part);
  },
  load,
  slices,
  facts: ({ facts }) => facts.take(),
  stockTraits: {
    personal: {
      rowsOf: messagesOf,
      edit: editMessage,
      written: { chat: { key: 'number', marks: { player: PLAYER_MARK, text: TEXT_MARK } } },
    },
  },
});

/** Returns the region's messages, then the world's, as players see them, then each speaker's of `near`. The oldest comes first. */
export function messagesIn({ region, world }: Chat): readonly (readonly ChatMessage[])[] {
  const near = [...world.values()].flat().filter(({ channel }) => channel === NEAR_CHANNEL);
  return [region, merged(world), ...Map.groupBy(near, ({ player }) => player).values()];
}

function create(): Chat {
  const undoLog = new UndoLog();
  const speakers = new Speakers(SAY_PACE, undoLog);
  return { region: [], world: new Map(), speakers, undoLog, facts: new RowChanges(undoLog) };
}

function applySay(
  state: Chat,
  { channel, text }: Infer<typeof say.args>,
  context: CommandContext,
): Decision<SentMessage, 'unknown-channel' | 'too-fast'> {
  const { player, order: number, nowMs: timeMs, here, tellRegion, emit } = context;
  const isNear = channel === NEAR_CHANNEL;
  if (channel !== REGION_CHANNEL && channel !== WORLD_CHANNEL && !isNear) return rejected('unknown-channel');
  if (!state.speakers.maySpeak(player, timeMs)) return rejected('too-fast');
  noteHistories(state);
  const message: ChatMessage = { channel, region: here.name, number, player, text, timeMs };
  if (channel === REGION_CHANNEL) {
    state.region = lengthened(state.region, message);
  } else if (isNear) {
    remember(state.world, FIRST_NEAR_ORIGIN + (player % NEAR_HISTORIES), message);
  } else {
    remember(state.world, here.number, message);
    // A region that is unreachable for long misses the oldest messages, which wouldn't fit its history anyway.
    for (const to of here.otherRegions) emit(chatHeard, message, { to, keep: 'latest' });
  }
  state.facts.note('chat', number, { channel, player, text });
  if (isNear)
    tellRegion(
      NEAR_PUSH,
      nearPushOf({ around: player, metres: NEAR_METRES, by: [player], push: 'chat', value: message }),
    );
  else tellRegion('chat', message);
  return done({ region: message.region, number, timeMs });
}

function hear(state: Chat, message: ChatMessage, { origin, tellRegion }: EventContext): void {
  noteHistories(state);
  remember(state.world, origin, message);
  tellRegion('chat', message);
}

function allMessages({ region, world }: Chat): History {
  return [...region, ...[...world.values()].flat()];
}

function messagesOf(player: number, state: Chat): readonly PersonalRow[] {
  return allMessages(state)
    .filter((message) => message.player === player)
    .map((message) => ({
      of: 'chat',
      key: `${message.region}/${message.number}`,
      row: { ...message },
      ...(message.text === BLANK ? {} : { erased: { was: {}, set: { text: BLANK } } }),
    }));
}

function editMessage(state: Chat, { of, key, set }: RowEdit, log: string): boolean {
  const text = set?.['text'];
  if (of !== 'chat' || typeof text !== 'string') return false;
  const [region, number] = String(key).split('/');
  const isMeant = (message: ChatMessage): boolean => message.region === region && message.number === Number(number);
  const found = allMessages(state).find(isMeant);
  if (found === undefined) return false;
  const edited = (history: History): History =>
    history.some(isMeant) ? history.map((each) => (isMeant(each) ? { ...each, text } : each)) : history;
  noteHistories(state);
  state.region = edited(state.region);
  for (const [origin, history] of state.world) state.world.set(origin, edited(history));
  // The archive gets each message from the region in which it was said.
  if (region === log) state.facts.note('chat', found.number, { channel: found.channel, player: found.player, text });
  return true;
}

/** Call it before a history changes. Histories never change in place, so references are enough to restore them. */
function noteHistories(state: Chat): void {
  const [region, world] = [state.region, new Map(state.world)];
  state.undoLog.begin({ undo: () => void Object.assign(state, { region, world }) }, 0, undefined);
  state.undoLog.end();
}

function remember(world: Map<number, History>, origin: number, message: ChatMessage): void {
  world.set(origin, lengthened(world.get(origin) ?? [], message));
}

function lengthened(history: History, message: ChatMessage): History {
  return lastWithin([...history, message], CHAT_HISTORY_MAX, 'chat-history', 'chat');
}

/** Returns the history that every region shows, whatever the order of arrival. */
function merged(world: ReadonlyMap<number, History>): History {
  const histories = [...world].flatMap(([origin, history]) => (origin < FIRST_NEAR_ORIGIN ? history : []));
  return histories.sort(byTime).slice(-CHAT_HISTORY_MAX);
}

function byTime(a: ChatMessage, b: ChatMessage): number {
  if (a.timeMs !== b.timeMs) return a.timeMs - b.timeMs;
  if (a.region !== b.region) return a.region < b.region ? -1 : 1;
  return a.number - b.number;
}

/** The channels are saved in this form, before the speakers. */
const channels = object({
  region: chatHistory.value,
  world: list(
    object({ origin: integer(0, Number.MAX_SAFE_INTEGER), history: chatHistory.value }),
    Number.MAX_SAFE_INTEGER,
  ),
});

/** The channels are short; speakers may be many. */
function* slices({ region, world, speakers }: Chat): Slices {
  const writer = new ByteWriter();
  channels.encode(writer, { region, world: Array.from(world, ([origin, history]) => ({ origin, history })) });
  return yield* speakers.slices(writer);
}

function* load(reader: ByteReader): Loading<Chat> {
  const { region, world } = channels.decode(reader);
  const state: Chat = { ...create(), region, world: new Map(world.map(({ origin, history }) => [origin, history])) };
  if (state.world.size < world.length)
    throw new CorruptionError('what a region said on the world channel is saved twice');
  yield* state.speakers.load(reader);
  return state;
}
