// Spoils: makes an item from each thing that a player picks up in a region. It also makes tools from those items.
//
// Guarantee: linearizable, in the log of `holdings`. Events arrive exactly once, so one thing makes one item. If the
// player has no room, the thing returns to where it lay. A tool replaces its ingredients atomically.
import { eventTo, feature, holdings, push, type StockFeature, stockFeature, t } from '../authoring/index.ts';
import { thingLeft, thingPicked, toolForged, tools } from './wilds-events.ts';

const takes: Readonly<Record<(typeof tools)[number], readonly string[]>> = {
  spear: ['fang', 'wood'],
  axe: ['stone', 'wood'],
  cloak: ['hide', 'hide'],
  charm: ['claw', 'herb'],
};

const calls = feature('linearizable', {
  holdings,
  got: push({ item: t.int(1), kind: t.text(1, 32) }),
  /** No tool was made, and the items remain. `not-free` means that they're locked or belong to somebody else. */
  kept: push({ tool: t.word(...tools), reason: t.word('wrong-items', 'not-free') }),
  picked: eventTo(thingPicked),
  forged: eventTo(toolForged),
  left: eventTo(thingLeft),
})
  .onEvent(
    thingPicked,
    ({ holdings: held, tell, send }, picked) => {
      const { player, kind, lat, lon, log } = picked;
      // Fetch a player from another shard first. The event arrives again with them.
      if (held.bring(player, {}, 'picked', picked)) return;
      if (held.room(player, { items: 1 }) !== undefined) return send('left', { kind, lat, lon }, log);
      tell(player, 'got', { item: held.make(player, kind), kind });
    },
    'wilds.pick',
  )
  .onEvent(
    toolForged,
    ({ holdings: held, tell }, forged) => {
      const { player, tool, items } = forged;
      if (held.bring(player, { items }, 'forged', forged)) return;
      const kinds = held
        .kindsOf(items)
        .map(({ kind }) => kind)
        .toSorted();
      const free = held.of(player)?.items ?? [];
      const isFree = items.every((id) => free.some((item) => item.id === id));
      const reason = kinds.join() !== takes[tool].join() ? 'wrong-items' : isFree ? undefined : 'not-free';
      if (reason !== undefined) return tell(player, 'kept', { tool, reason });
      // This can't be rejected after the checks above. A rejection here would stop every node of the economy.
      held.useUp(player, items);
      tell(player, 'got', { item: held.make(player, tool), kind: tool });
    },
    'forges.make',
  );

export const spoils: StockFeature<typeof calls> = {
  ...stockFeature('spoils', calls),
  stockTraits: { refusesCatalogue: true },
};
