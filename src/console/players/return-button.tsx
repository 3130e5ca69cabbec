// The button that gives a player back what they have lost.
//
// It reads the histories for its preview and before its call, because a colleague may have returned the goods meanwhile.
// Colleagues who confirm at the same moment send the same ID, so the world acts once.
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { ActionButton } from '../kit/action-form.tsx';
import { thingOf } from '../kit/call-words.ts';
import { namesOf } from '../kit/players.tsx';
import type { Call } from '../kit/server.ts';
import { Trouble } from '../kit/trouble.ts';
import { timeText, valueText } from '../kit/words.ts';
import { giftOf, holderAfter, lastMoves, lastProps, type Loss, returnId, returnsIn } from './losses.ts';
import { readHistory } from './read-history.ts';

interface Return {
  readonly call: Call;
  readonly id: string;
  readonly details: readonly string[];
}

export function ReturnButton({ loss, name }: { readonly loss: Loss; readonly name: string }): JSX.Element {
  const details = useRef<readonly string[]>([]);
  const deed = `Return ${thingOf(loss.move)} to ${name}`;
  const toCall = async (): Promise<Call> => {
    const planned = await returnOf(loss, name);
    details.current = planned.details;
    return planned.call;
  };
  return (
    <ActionButton
      name={`return ${loss.player} ${loss.mark}`}
      title={deed}
      verb="Return"
      look="small"
      toCall={toCall}
      idOf={async () => (await returnOf(loss, name)).id}
      says={() => [deed, ...details.current]}
      whyMark={loss.mark}
    />
  );
}

async function returnOf(loss: Loss, name: string): Promise<Return> {
  const { player, move, mark, atMs } = loss;
  const [own, ofItem] = await Promise.all([
    readHistory('player', player, (lines) => lines.some((line) => line.atMs <= atMs)),
    'item' in move
      ? readHistory('item', move.item, (lines) => lines.some((line) => line.atMs <= atMs && line.facts.length > 0))
      : undefined,
  ]);
  if (!own.lines.some((line) => line.atMs <= atMs) || ofItem?.lines.length === 0)
    throw new Trouble(
      `The history can't be read back to this loss now, so nobody knows if it was returned. ${[...own.notes, ...(ofItem?.notes ?? [])].join(' ')}`,
    );
  const earlier = returnsIn(own.lines).get(mark);
  if (earlier !== undefined)
    throw new Trouble(
      `${earlier.by} ${earlier.state === 'done' ? 'returned' : 'asked to return'} this on ${timeText(earlier.atMs)}.`,
    );
  const holder = holderAfter((ofItem && 'item' in move ? lastMoves(ofItem.lines).get(move.item) : undefined) ?? move);
  if (holder === player) throw new Trouble(`${name} has this item again.`);
  // A later owner's upgrades aren't this player's.
  const props = lastProps(ofItem?.lines.filter((line) => line.atMs <= atMs) ?? []);
  const keeper = holder === 0 ? '' : (await namesOf([holder]))(holder);
  const details = [
    'item' in move &&
      `They get a new ${move.kind}${props === undefined ? '' : ` with the same properties (${valueText(props)})`}.`,
    keeper !== '' &&
      ('item' in move
        ? `The original is with ${keeper}, and stays there. So there will be two.`
        : `It went to ${keeper}, and isn't taken from there.`),
    !(own.isWhole && (ofItem?.isWhole ?? true)) &&
      'A part of the history is missing, so this may overlook an earlier return or a later change.',
  ];
  return {
    call: { call: 'holdings.give', args: giftOf(loss, props) },
    id: returnId(loss, own.lines),
    details: details.filter((sentence) => sentence !== false),
  };
}
