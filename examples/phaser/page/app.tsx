// React shows the panels, and Phaser draws the arena beneath them. A new player starts as a guest.
import { useSession } from 'bluemarble/react';
import { Account } from './account.tsx';
import { Chat } from './chat.tsx';
import { entrance } from './entrance.ts';
import { Game } from './game.tsx';
import { play } from './net.ts';
import { Shop } from './shop.tsx';

export function App() {
  const { me } = useSession(() => play(entrance.enter()));
  return (
    <>
      {me && (
        <main key={me.session.player}>
          <Game me={me} />
          <Shop me={me} />
          <Chat me={me} />
        </main>
      )}
      <Account />
    </>
  );
}
