// Draws the level under a sky, with sunlight, shadows and fog.
import * as THREE from 'three';
import { MeshoptDecoder } from 'three/addons/libs/meshopt_decoder.module.js';
import { GLTFLoader } from 'three/addons/loaders/GLTFLoader.js';
// The world imports the same file. When you save it, the world and the page both reload.
import levelUrl from '../level/valley.glb?url';

const HAZE = '#b5dcf7';
const SUNWARD = new THREE.Vector3(-0.55, 0.7, 0.45).normalize();
/** Without a graphics card, the picture gets plainer materials and at most this many pixels. */
const SOFTWARE_PIXELS_MAX = 250_000;

export async function loadLevel(): Promise<THREE.Object3D> {
  return (await new GLTFLoader().setMeshoptDecoder(MeshoptDecoder).loadAsync(levelUrl)).scene;
}

export class Stage {
  readonly scene = new THREE.Scene();
  readonly camera = new THREE.PerspectiveCamera(60, 1, 0.1, 300);
  readonly renderer: THREE.WebGLRenderer;

  constructor(canvas: HTMLCanvasElement, level: THREE.Object3D) {
    const hasCard = hasGraphicsCard();
    this.renderer = new THREE.WebGLRenderer({ canvas, antialias: hasCard });
    // The level stands still, so its shadows are drawn only once.
    Object.assign(this.renderer.shadowMap, { enabled: true, autoUpdate: false, needsUpdate: true });
    level.traverse((node) => {
      node.castShadow = node.receiveShadow = true;
      if (hasCard || !(node instanceof THREE.Mesh)) return;
      const { color, map, vertexColors, flatShading, side, transparent, opacity, alphaTest } = node.material;
      node.material = new THREE.MeshLambertMaterial({
        color,
        map,
        vertexColors,
        flatShading,
        side,
        transparent,
        opacity,
        alphaTest,
      });
    });
    this.scene.background = new THREE.Color(HAZE);
    this.scene.fog = new THREE.Fog(HAZE, 25, 130);
    this.scene.add(level, sunOver(level), new THREE.HemisphereLight('#f2f4ff', '#d9b98f', 2));
    const fit = () => {
      const coarse = Math.min(1, Math.sqrt(SOFTWARE_PIXELS_MAX / (innerWidth * innerHeight)));
      this.renderer.setPixelRatio(hasCard ? Math.min(devicePixelRatio, 2) : coarse);
      this.renderer.setSize(innerWidth, innerHeight, false);
      this.camera.aspect = innerWidth / innerHeight;
      this.camera.updateProjectionMatrix();
    };
    addEventListener('resize', fit);
    fit();
  }

  draw(): void {
    this.renderer.render(this.scene, this.camera);
  }
}

function sunOver(level: THREE.Object3D): THREE.Object3D {
  const { center, radius } = new THREE.Box3().setFromObject(level).getBoundingSphere(new THREE.Sphere());
  const sun = new THREE.DirectionalLight('#ffe9c0', 2);
  sun.position.copy(center).addScaledVector(SUNWARD, radius);
  sun.target.position.copy(center);
  sun.castShadow = true;
  sun.shadow.mapSize.setScalar(2048);
  sun.shadow.bias = -0.0002;
  Object.assign(sun.shadow.camera, { left: -radius, right: radius, top: radius, bottom: -radius, far: 2 * radius });
  return new THREE.Group().add(sun, sun.target);
}

function hasGraphicsCard(): boolean {
  const context = new OffscreenCanvas(1, 1).getContext('webgl2');
  const name = context?.getExtension('WEBGL_debug_renderer_info')?.UNMASKED_RENDERER_WEBGL;
  return name === undefined || !/SwiftShader|llvmpipe|Basic Render/.test(context?.getParameter(name));
}
