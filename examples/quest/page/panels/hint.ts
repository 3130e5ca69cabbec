// Suggests what to do next, with a button that sets the hero off.
import { distance, nearest } from '../art/land.ts';
import type { Game } from '../play/game.ts';
import type { Orders } from '../play/orders.ts';
import { BOSS } from '../view/scene.ts';
import { part } from './elements.ts';
import { titleOf } from './item-row.ts';
import { use } from './signposts.ts';

const VAULT_LEVEL = 3;

interface Hint {
  readonly text: string;
  readonly label?: string;
  readonly follow?: () => unknown;
}

/** Returns a function that updates the hint. Call it once for each frame. */
export function showHint(game: Game, orders: Orders): () => void {
  const [words, follow] = [part('hint-text'), part('hint-follow')];
  follow.addEventListener('click', () => hintFor(game, orders).follow?.());
  return () => {
    const { text, label = '' } = hintFor(game, orders);
    if (words.textContent !== text) words.textContent = text;
    if (follow.textContent !== label) follow.textContent = label;
  };
}

function hintFor(game: Game, orders: Orders): Hint {
  const { self, monsters, drops, land } = game.scene;
  const goTo = (kind: string, text: string, label: string): Hint => {
    const landmark = nearest(land?.landmarks.filter((each) => each.kind === kind) ?? [], self);
    return landmark ? { text, label, follow: () => use(game, orders, landmark) } : { text };
  };
  if (self.isDead) return { text: 'You rise again in a moment.' };
  const upgrade = upgradeOf(game);
  if (upgrade) {
    const text = `Your ${titleOf(game, upgrade.kind, upgrade.props)} is still in the bag.`;
    return { text, label: 'Equip it', follow: () => game.act(game.me.heroes.equip({ item: upgrade.id })) };
  }
  const loot = nearest(
    [...drops.values()].filter(({ isMine }) => isMine),
    self,
  );
  if (loot) return { text: 'Your loot lies on the ground.', label: 'Pick it up', follow: () => orders.pick(loot) };
  if (game.party.get().value?.ticket) return { text: 'You enter the Vault once three heroes are ready.' };

  // The boss comes last, although it may be near behind a wall.
  const all = [...monsters.values()];
  const attackers = all.filter(({ target }) => game.scene.party.includes(target));
  const foe =
    nearest(attackers, self) ??
    nearest(
      all.filter(({ kind }) => kind !== BOSS),
      self,
    ) ??
    all[0];
  const fight = (text: string): Hint => (foe ? { text, label: 'Attack', follow: () => orders.fight(foe) } : { text });
  if (land?.isDungeon) {
    if (!foe || !all.some(({ kind }) => kind === BOSS)) return goTo('portal', 'The Warden has fallen.', 'Go home');
    return fight(
      foe.kind === BOSS && distance(foe, self) < 9 ? 'Run when a red circle appears.' : 'Fight your way to the Warden.',
    );
  }
  if (game.me.position.map?.name === 'town') {
    if (self.level >= VAULT_LEVEL) return goTo('gate', 'You are ready for the Vault and its Warden.', 'Go to the gate');
    if (self.armor === '') return goTo('vendor', 'Buy a tunic before you go hunting.', 'Go shopping');
    return goTo('portal', 'Hunt slimes in the meadow, east of the town.', 'Go hunting');
  }
  if (self.level >= VAULT_LEVEL) return goTo('portal', 'Sell your loot in town, and try the Vault.', 'Go home');
  return fight(`Click monsters to fight them, until you reach level ${VAULT_LEVEL}.`);
}

/** Returns an item in the bag that is stronger than the one that the hero wears in its place. */
function upgradeOf(game: Game) {
  const items = game.bag.get().value?.items ?? [];
  const powerOf = (item: (typeof items)[number] | undefined) =>
    item ? (game.wareOf(item.kind)?.power ?? 0) + item.props.bonus : 0;
  return items.find((item) => {
    const slot = game.wareOf(item.kind)?.slot;
    return slot && !item.locked && powerOf(item) > powerOf(items.find((worn) => worn.slot === slot));
  });
}
