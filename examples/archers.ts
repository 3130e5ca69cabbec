// Archers show their aim, and taunt those nearby. docs/build/nearby.md explains it.
import { feature, pose, push, t, takes, world } from 'bluemarble';

const archers = feature('regional', {
  stance: pose({ aim: t.int(0, 359), animation: t.word('idle', 'draw', 'wave') }),
  taunted: push({ player: t.player, text: t.text(80) }),
}).commands({
  taunt: takes({ text: t.visibleText(80) }, ({ tellNear, player }, { text }) =>
    tellNear(player, 12, 'taunted', { player, text }),
  ),
});

export default world({ archers });
