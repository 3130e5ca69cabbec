// The party: its members, invitations, and the queue for the dungeon.
import { distance } from '../art/land.ts';
import type { Game, Party } from '../play/game.ts';
import { button, element, fill, keyed, part } from './elements.ts';
import { announce, toast } from './notices.ts';
import { openWindow } from './windows.ts';

const NEIGHBOURS_MAX = 5;

export function showParty(game: Game): void {
  const { parties, dungeon, field } = game.me;
  const draw = () => {
    const party = game.party.get().value;
    if (!party) return;
    const queue = party.ticket
      ? [
          element('p', 'waiting', 'Looking for companions …'),
          button('Leave the queue', () => game.act(parties.cancel())),
        ]
      : [button('Enter the Vault', () => game.act(parties.queue({ name: 'vault' })))];
    fill(part('queue'), ...(game.me.position.map?.isInstance ? [element('p', '', 'You are in the Vault.')] : queue));
    fill(part('members'), ...party.members.map((player) => memberRow(game, party, player)));
    fill(part('neighbours'), ...neighbourRows(game, party));
    fill(part('invitations'), ...party.invitations.map(({ from }) => invitation(game, from)));
  };
  for (const live of [game.party, game.names, openWindow]) live.subscribe(draw);
  dungeon.full.on(() => toast('All vaults are taken. Queue again in a minute.'));
  dungeon.inside.on(() => toast('Leave this vault before you queue for another.'));
  field.cleared.on(() => announce('Victory!', 'The Warden has fallen. Take the loot before the Vault closes.'));
}

function heroRow(game: Game, player: number, ...actions: (HTMLElement | false)[]): HTMLElement {
  return keyed(player, element('div', 'row', element('b', 'words', game.nameOf(player)), ...actions));
}

function memberRow(game: Game, { leader, members }: Party, player: number): HTMLElement {
  const { parties, session, position, field } = game.me;
  if (player === session.player)
    return heroRow(game, player, members.length > 1 && button('Leave the party', () => game.act(parties.leave())));
  const remove = button(`Remove ${game.nameOf(player)}`, () => game.act(parties.kick({ player })), 'Remove');
  // A busy town has several channels.
  const isApart = position.map?.name === 'town' && !position.map.others.has(player);
  const join = button(`Join ${game.nameOf(player)}`, () => game.act(field.meet({ friend: player })), 'Join');
  return heroRow(
    game,
    player,
    isApart && join,
    leader === session.player ? remove : player === leader && element('small', 'quiet', 'Leader'),
  );
}

function neighbourRows(game: Game, { members, invited }: Party): HTMLElement[] {
  const { heroes, self } = game.scene;
  const others = [...heroes.values()].filter(({ id }) => !members.includes(id));
  const closest = others.sort((a, b) => distance(a, self) - distance(b, self)).slice(0, NEIGHBOURS_MAX);
  return closest
    .sort((a, b) => a.id - b.id)
    .map(({ id: player }) => {
      const invite = button(
        `Invite ${game.nameOf(player)}`,
        () => game.act(game.me.parties.invite({ player })),
        'Invite',
      );
      return heroRow(
        game,
        player,
        invited.some((each) => each.player === player) ? element('small', 'quiet', 'Invited') : invite,
      );
    });
}

function invitation(game: Game, from: number): HTMLElement {
  const { parties } = game.me;
  const accept = button('Accept', () => game.act(parties.accept({ from })));
  const decline = button('Decline', () => game.act(parties.decline({ from })));
  return keyed(from, element('div', 'frame row', `${game.nameOf(from)} invites you to a party.`, accept, decline));
}
