// Runs Phaser for as long as the player is in the world.
import Phaser from 'phaser';
import { useEffect } from 'react';
import { ArenaScene } from './arena-scene.ts';
import type { Me } from './net.ts';

export function Game({ me }: { me: Me }) {
  useEffect(() => {
    const game = new Phaser.Game({
      parent: 'game',
      backgroundColor: '#10141f',
      scale: { mode: Phaser.Scale.RESIZE },
      input: { activePointers: 3 },
      // `walk` needs the time that has really passed.
      fps: { smoothStep: false },
      scene: new ArenaScene(me),
    });
    return () => game.destroy(true);
  }, [me]);
  return (
    <>
      <div id="game" />
      <button className="dash" onPointerDown={() => dispatchEvent(new Event('dash'))}>
        Dash
      </button>
    </>
  );
}
