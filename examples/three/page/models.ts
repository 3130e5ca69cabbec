// The art of heroes, monsters, loot and portals. Each model stands on its origin, and looks along `z`.
import * as THREE from 'three';

const LOOT_COLORS: Record<string, string> = { jelly: '#b6f25c', gem: '#4fd8ff', crown: '#ffd23f' };

function part(shape: THREE.BufferGeometry, color: THREE.ColorRepresentation, y = 0, emissiveIntensity = 0.1) {
  const material = new THREE.MeshLambertMaterial({ color, emissive: color, emissiveIntensity, flatShading: true });
  return new THREE.Mesh(shape.translate(0, y, 0), material);
}

const eyes = (y: number, z: number, size: number) =>
  [-2, 2].map((side) => part(new THREE.SphereGeometry(size, 6, 4).translate(side * size, 0, z), '#222', y));

export function heroModel(player: number) {
  const color = new THREE.Color().setHSL((0.98 + player * 0.618) % 1, 0.75, 0.55, THREE.SRGBColorSpace);
  const sword = part(new THREE.BoxGeometry(0.05, 1, 0.12), '#eef4fa', 0.5);
  sword.position.set(-0.42, 0.7, 0.15);
  const model = new THREE.Group().add(
    part(new THREE.CylinderGeometry(0.2, 0.4, 1, 8), color, 0.55),
    part(new THREE.SphereGeometry(0.28, 8, 6), '#ffd9b3', 1.25),
    part(new THREE.ConeGeometry(0.38, 0.45, 8), color, 1.6),
    ...eyes(1.27, 0.24, 0.05),
    sword,
  );
  return { model, sword };
}

/** A stronger slime is larger and redder. */
export function slimeModel(fullHealth: number) {
  const strength = Math.min(fullHealth, 10) / 10;
  const color = new THREE.Color().setHSL(0.6 + 0.4 * strength, 0.7, 0.6, THREE.SRGBColorSpace);
  const body = part(new THREE.SphereGeometry(0.6, 10, 6).scale(1, 0.8, 1), color, 0.42);
  const model = new THREE.Group().add(body, ...eyes(0.55, 0.52, 0.09));
  model.scale.setScalar(0.7 + strength);
  return { model, body };
}

export const lootModel = (kind: string) =>
  part(new THREE.OctahedronGeometry(0.3), LOOT_COLORS[kind] ?? '#fff', 0.6, 0.5);

export const portalModel = () => part(new THREE.TorusGeometry(1, 0.14, 6, 16), '#b57bff', 1.2, 0.8);

/** It shows where a jump will land. */
export function shadowModel(): THREE.Mesh {
  const material = new THREE.MeshBasicMaterial({ color: '#000', opacity: 0.25, transparent: true, depthWrite: false });
  return new THREE.Mesh(new THREE.CircleGeometry(0.5, 12).rotateX(-Math.PI / 2), material);
}

/** A name with a health bar. It's painted, so walls hide it, and a player's text never becomes HTML. */
export function nameplate() {
  const canvas = Object.assign(document.createElement('canvas'), { width: 384, height: 80 });
  const map = Object.assign(new THREE.CanvasTexture(canvas), { colorSpace: THREE.SRGBColorSpace });
  const sprite = new THREE.Sprite(new THREE.SpriteMaterial({ map, depthWrite: false, sizeAttenuation: false }));
  sprite.center.y = 0;
  sprite.scale.set(0.36, 0.075, 1);
  const pen = canvas.getContext('2d');
  let shown = '';
  const show = (name: string, health: number) => {
    if (!pen || shown === `${name} ${health}`) return;
    shown = `${name} ${health}`;
    pen.reset();
    Object.assign(pen, { font: 'bold 40px system-ui', textAlign: 'center', lineWidth: 7, lineJoin: 'round' });
    pen.strokeStyle = pen.fillStyle = '#1d2b3a';
    pen.strokeText(name, 192, 42, 370);
    pen.fillRect(128, 58, 128, 18);
    pen.fillStyle = '#fff';
    pen.fillText(name, 192, 42, 370);
    pen.fillStyle = health > 0.35 ? '#7ee06a' : '#ff6b57';
    pen.fillRect(132, 62, 120 * health, 10);
    map.needsUpdate = true;
  };
  return { sprite, show };
}

/** Takes a model out of the scene, and frees its memory on the graphics card. */
export function discard(model: THREE.Object3D): void {
  model.removeFromParent().traverse((node) => {
    if (node instanceof THREE.Mesh) node.geometry.dispose();
    if (node instanceof THREE.Mesh || node instanceof THREE.Sprite) {
      node.material.map?.dispose();
      node.material.dispose();
    }
  });
}
