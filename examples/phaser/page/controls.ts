// Turns keys, the mouse and fingers into what the player wants. A finger walks while it drags, and shoots with a tap.
import type { Point } from 'bluemarble/client';
import type Phaser from 'phaser';

const DRAG_PX = 16;
const isTyping = () => document.activeElement instanceof HTMLInputElement;
const isDragging = (pointer: Phaser.Input.Pointer) => pointer.wasTouch && pointer.getDistance() > DRAG_PX;

interface Actions {
  dash(): void;
  /** Gets a point of the scene, in pixels. */
  shoot(at: Point): void;
}

/** Returns a function that gives the direction to walk in. `signal` removes the listeners. */
export function listen({ input, cameras }: Phaser.Scene, actions: Actions, signal: AbortSignal): () => Point {
  const keys = new Set<string>();
  const press = (event: KeyboardEvent) => {
    if (isTyping()) return;
    keys.add(event.code);
    if (event.code !== 'Space') return;
    event.preventDefault(); // Space would also press the button that has the focus.
    actions.dash();
  };
  addEventListener('keydown', press, { signal });
  addEventListener('keyup', ({ code }) => keys.delete(code), { signal });
  addEventListener('blur', () => keys.clear(), { signal });
  addEventListener('dash', actions.dash, { signal });

  const shoot = ({ x, y }: Point) => actions.shoot(cameras.main.getWorldPoint(x, y));
  input.on('pointerdown', (pointer: Phaser.Input.Pointer) => {
    if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
    if (!pointer.wasTouch) shoot(pointer);
  });
  input.on('pointerup', (pointer: Phaser.Input.Pointer) => pointer.wasTouch && !isDragging(pointer) && shoot(pointer));

  const held = (...codes: string[]) => Number(codes.some((code) => keys.has(code)));
  return () => {
    const finger = input.manager.pointers.find((each) => each.isDown && isDragging(each));
    if (finger) return { x: finger.x - finger.downX, y: finger.y - finger.downY };
    return {
      x: held('KeyD', 'ArrowRight') - held('KeyA', 'ArrowLeft'),
      y: held('KeyS', 'ArrowDown') - held('KeyW', 'ArrowUp'),
    };
  };
}
