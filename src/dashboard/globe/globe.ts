// The globe: one canvas, one WebGL2 context, three programs (`shaders.ts`).
//
// `stage.ts` tells it what changed and lets it draw each frame, which costs the page a handful of calls. The sphere is
// painted only when it looks different, and copied else; at half its size while it turns, where the machine is slow.
// A lost context is built anew out of what was uploaded last.
import type { Topology } from 'topojson-specification';
import type { Camera, LatLon } from './camera.ts';
import { paintLand } from './land-map.ts';
import { ARC_STEPS, shadersFor, type Sources } from './shaders.ts';

/** Hex colours; `regions` in the order of the world's. */
export interface Look {
  readonly sea: string;
  readonly land: string;
  readonly line: string;
  readonly rim: string;
  readonly regions: readonly string[];
  readonly isDark: boolean;
}

const ARCS_MAX = 128;
const ARC_FLOATS = 6;
const DOT_PARTS = [2, 3] as const;
const ARC_PARTS = [4, 2] as const;
const MAP_WIDTH_MAX = 4096;
/** Dots of 290 pixels' globe are as large as they are told to be. */
const RADIUS_USUAL = 290;
/** A frame that takes longer than this, while the globe turns, is one of a slow machine. */
const SLOW_MS = 24;
/** So long after the last turn the sphere is painted in full. */
const RESTS_MS = 140;
const SLIDE_MS = 120;

interface Program {
  readonly program: WebGLProgram;
  at(name: string): WebGLUniformLocation | null;
}

interface Held {
  readonly programs: Readonly<Record<'sphere' | 'arcs' | 'dots', Program>>;
  /** The sphere as it was painted last. */
  readonly sphere: WebGLFramebuffer;
  readonly dots: WebGLBuffer;
  readonly arcs: WebGLBuffer;
}

export class Globe {
  readonly #gl: WebGL2RenderingContext;
  readonly #camera: Camera;
  readonly #land: Topology;
  /** West and east of each region, in degrees. */
  readonly #spans: readonly (readonly [number, number])[];
  #held: Held | undefined;
  #look: Look;
  #dots: Float32Array = new Float32Array(0);
  readonly #arcs: Float32Array = new Float32Array(ARCS_MAX * ARC_FLOATS);
  #arcCount = 0;
  #isArcNew = false;
  #painted = '';
  #isCoarse = false;
  #turnedAtMs = 0;
  #frameAtMs = 0;
  #frameMs = 0;
  #slidAtMs = 0;
  /** By region: 1 lives, 0 is cut off; what is shown slides there in half a second. */
  readonly #alive: number[];
  readonly #shown: number[];

  /** Throws where the browser has no WebGL2. */
  constructor(o: {
    readonly canvas: HTMLCanvasElement;
    readonly camera: Camera;
    readonly land: Topology;
    readonly spans: readonly (readonly [number, number])[];
    readonly look: Look;
  }) {
    const gl = o.canvas.getContext('webgl2', { antialias: false, powerPreference: 'low-power' });
    if (gl === null) throw new Error('This browser shows no WebGL2.');
    this.#gl = gl;
    this.#camera = o.camera;
    this.#land = o.land;
    this.#spans = o.spans;
    this.#look = o.look;
    this.#alive = o.spans.map(() => 1);
    this.#shown = o.spans.map(() => 1);
    this.#held = this.#build();
    o.canvas.addEventListener('webglcontextlost', (event) => {
      // Else it is never given back.
      event.preventDefault();
      this.#held = undefined;
    });
    o.canvas.addEventListener('webglcontextrestored', () => {
      this.#held = this.#build();
    });
  }

  set look(look: Look) {
    this.#look = look;
  }

  setAlive(region: number, isAlive: boolean): void {
    this.#alive[region] = isAlive ? 1 : 0;
  }

  /** Numbers of `crowd-map.ts`. */
  setDots(dots: Float32Array): void {
    this.#dots = dots;
    if (this.#held !== undefined) this.#upload(this.#held.dots, dots);
  }

  /** One that begins now; beyond `ARCS_MAX` the oldest ends early. */
  addArc(o: { readonly from: LatLon; readonly to: LatLon; readonly region: number; readonly seconds: number }): void {
    const { from, to, region, seconds } = o;
    const at = (this.#arcCount % ARCS_MAX) * ARC_FLOATS;
    this.#arcs.set([from.lat, from.lon, to.lat, to.lon, seconds, region], at);
    this.#arcCount += 1;
    this.#isArcNew = true;
  }

  draw(seconds: number, showsPlayers: boolean): void {
    const held = this.#held;
    if (held === undefined) return;
    const gl = this.#gl;
    const scale = Math.min(devicePixelRatio, 2);
    const width = this.#fit(held, scale);
    const { radius, lat, lon, x, y } = this.#camera;
    this.#slide();
    const hues = this.#look.regions.flatMap((hue, region) => [...rgb(hue), this.#shown[region] ?? 1]);
    const looks = [width, x, y, radius, lat, lon, this.#look.sea, ...hues].join();
    const isTurning = this.#pace(looks);
    if (looks !== this.#painted || (this.#isCoarse && !isTurning)) {
      this.#isCoarse = isTurning && this.#frameMs > SLOW_MS;
      this.#paintSphere(held, { hues, scale });
      this.#painted = looks;
    }
    const share = this.#isCoarse ? 0.5 : 1;
    const [wide, high] = [gl.drawingBufferWidth, gl.drawingBufferHeight];
    gl.bindFramebuffer(gl.READ_FRAMEBUFFER, held.sphere);
    gl.bindFramebuffer(gl.DRAW_FRAMEBUFFER, null);
    // Without it Chromium clears the canvas after the copy.
    gl.clear(gl.COLOR_BUFFER_BIT);
    const filter = this.#isCoarse ? gl.LINEAR : gl.NEAREST;
    gl.blitFramebuffer(0, 0, wide * share, high * share, 0, 0, wide, high, gl.COLOR_BUFFER_BIT, filter);
    gl.viewport(0, 0, wide, high);
    if (!showsPlayers) return;
    if (this.#isArcNew) this.#upload(held.arcs, this.#arcs);
    this.#isArcNew = false;
    this.#use(held.programs.arcs, { hues, scale, seconds });
    this.#bind(held.arcs, ARC_PARTS, 1);
    gl.drawArraysInstanced(gl.TRIANGLE_STRIP, 0, (ARC_STEPS + 1) * 2, Math.min(this.#arcCount, ARCS_MAX));
    this.#use(held.programs.dots, { hues, scale, seconds });
    this.#bind(held.dots, DOT_PARTS, 0);
    gl.drawArrays(gl.POINTS, 0, this.#dots.length / DOT_PARTS.reduce((sum, part) => sum + part, 0));
  }

  #slide(): void {
    const nowMs = performance.now();
    const stays = Math.exp((this.#slidAtMs - nowMs) / SLIDE_MS);
    this.#slidAtMs = nowMs;
    for (const [region, to] of this.#alive.entries()) {
      const shown = this.#shown[region] ?? to;
      this.#shown[region] = Math.abs(to - shown) < 0.01 ? to : to + (shown - to) * stays;
    }
  }

  /** Whether the globe has turned a moment ago; measures frames meanwhile. */
  #pace(looks: string): boolean {
    const nowMs = performance.now();
    const tookMs = nowMs - this.#frameAtMs;
    this.#frameAtMs = nowMs;
    const isTurning = nowMs - this.#turnedAtMs < RESTS_MS;
    // Longer pauses are those of a page that nobody looks at.
    if (isTurning && tookMs < 1_000) this.#frameMs = this.#frameMs * 0.8 + tookMs * 0.2;
    if (looks !== this.#painted) this.#turnedAtMs = nowMs;
    return looks !== this.#painted || isTurning;
  }

  #paintSphere({ sphere, programs }: Held, o: { readonly hues: readonly number[]; readonly scale: number }): void {
    const gl = this.#gl;
    const share = this.#isCoarse ? 0.5 : 1;
    const { at } = programs.sphere;
    gl.bindFramebuffer(gl.FRAMEBUFFER, sphere);
    gl.viewport(0, 0, gl.drawingBufferWidth * share, gl.drawingBufferHeight * share);
    this.#use(programs.sphere, { ...o, scale: o.scale * share, seconds: 0 });
    for (const name of ['sea', 'land', 'line', 'rim'] as const) gl.uniform3fv(at(name), rgb(this.#look[name]));
    gl.uniform2fv(at('spans'), this.#spans.flat());
    gl.disable(gl.BLEND);
    gl.drawArrays(gl.TRIANGLES, 0, 3);
    gl.enable(gl.BLEND);
  }

  #use(
    { program, at }: Program,
    o: { readonly hues: readonly number[]; readonly scale: number; readonly seconds: number },
  ): void {
    const gl = this.#gl;
    const { x, y, radius, rotation } = this.#camera;
    const height = gl.drawingBufferHeight * (o.scale / Math.min(devicePixelRatio, 2));
    gl.useProgram(program);
    gl.uniformMatrix3fv(at('turn'), false, rotation);
    gl.uniform3f(at('disc'), x * o.scale, height - y * o.scale, radius * o.scale);
    gl.uniform2f(at('size'), gl.drawingBufferWidth, gl.drawingBufferHeight);
    gl.uniform4fv(at('hues'), o.hues);
    gl.uniform1f(at('now'), o.seconds);
    gl.uniform1f(at('dark'), this.#look.isDark ? 1 : 0);
    gl.uniform1f(at('scale'), o.scale * Math.min(1.6, Math.max(0.8, radius / RADIUS_USUAL)));
  }

  /** The drawing's width, once it is as large as its element. */
  #fit({ sphere }: Held, scale: number): number {
    const gl = this.#gl;
    const canvas = gl.canvas as HTMLCanvasElement;
    const [width, height] = [Math.round(canvas.clientWidth * scale), Math.round(canvas.clientHeight * scale)];
    if (canvas.width === width && canvas.height === height && this.#painted !== '') return width;
    [canvas.width, canvas.height] = [width, height];
    this.#painted = '';
    gl.renderbufferStorage(gl.RENDERBUFFER, gl.RGBA8, width, height);
    gl.bindFramebuffer(gl.FRAMEBUFFER, sphere);
    const buffer = gl.getParameter(gl.RENDERBUFFER_BINDING) as WebGLRenderbuffer;
    gl.framebufferRenderbuffer(gl.FRAMEBUFFER, gl.COLOR_ATTACHMENT0, gl.RENDERBUFFER, buffer);
    return width;
  }

  #build(): Held {
    const gl = this.#gl;
    this.#painted = '';
    const shaders = shadersFor(this.#spans.length);
    const programs = {
      sphere: build(gl, shaders.sphere),
      arcs: build(gl, shaders.arcs),
      dots: build(gl, shaders.dots),
    };
    gl.bindRenderbuffer(gl.RENDERBUFFER, gl.createRenderbuffer());
    gl.bindTexture(gl.TEXTURE_2D, gl.createTexture());
    const width = Math.min(MAP_WIDTH_MAX, Number(gl.getParameter(gl.MAX_TEXTURE_SIZE)));
    gl.texImage2D(gl.TEXTURE_2D, 0, gl.RG8, gl.RG, gl.UNSIGNED_BYTE, paintLand(this.#land, width));
    gl.generateMipmap(gl.TEXTURE_2D);
    gl.texParameteri(gl.TEXTURE_2D, gl.TEXTURE_MIN_FILTER, gl.LINEAR_MIPMAP_LINEAR);
    gl.blendFunc(gl.ONE, gl.ONE_MINUS_SRC_ALPHA);
    const held = { programs, sphere: gl.createFramebuffer(), dots: gl.createBuffer(), arcs: gl.createBuffer() };
    this.#upload(held.dots, this.#dots);
    this.#upload(held.arcs, this.#arcs);
    return held;
  }

  #upload(buffer: WebGLBuffer, data: Float32Array): void {
    this.#gl.bindBuffer(this.#gl.ARRAY_BUFFER, buffer);
    this.#gl.bufferData(this.#gl.ARRAY_BUFFER, data, this.#gl.DYNAMIC_DRAW);
  }

  #bind(buffer: WebGLBuffer, parts: readonly number[], divisor: number): void {
    const gl = this.#gl;
    const stride = parts.reduce((sum, part) => sum + part, 0) * 4;
    let offset = 0;
    gl.bindBuffer(gl.ARRAY_BUFFER, buffer);
    for (const [place, part] of parts.entries()) {
      gl.enableVertexAttribArray(place);
      gl.vertexAttribPointer(place, part, gl.FLOAT, false, stride, offset);
      gl.vertexAttribDivisor(place, divisor);
      offset += part * 4;
    }
  }
}

function build(gl: WebGL2RenderingContext, sources: Sources): Program {
  const program = gl.createProgram();
  for (const [place, source] of sources.entries()) {
    const shader = gl.createShader(place === 0 ? gl.VERTEX_SHADER : gl.FRAGMENT_SHADER);
    if (shader === null) continue;
    gl.shaderSource(shader, source);
    gl.compileShader(shader);
    gl.attachShader(program, shader);
  }
  gl.linkProgram(program);
  const places = new Map<string, WebGLUniformLocation | null>();
  return {
    program,
    at(name) {
      const known = places.get(name);
      if (known !== undefined) return known;
      const found = gl.getUniformLocation(program, name);
      places.set(name, found);
      return found;
    },
  };
}

function rgb(hex: string): readonly [number, number, number] {
  const value = Number.parseInt(hex.slice(1), 16);
  return [(value >> 16) / 255, ((value >> 8) & 255) / 255, (value & 255) / 255];
}
