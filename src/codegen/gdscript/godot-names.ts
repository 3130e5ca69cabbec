// The names that Godot 4.6 keeps for itself.
//
// `spelling.ts` avoids them. test/processes/godot/godot-types.test.ts compares the lists with the engine's own.

/** Nothing can have one of these names. */
export const KEYWORDS: ReadonlySet<string> = setOf(`
  and as assert await break breakpoint class class_name const continue elif else enum extends false for func if in is
  match namespace not null or pass preload return self signal static super trait true var void when while yield bool
  float int PI TAU INF NAN
`);

/** Each generated class inherits these from `Object` and `RefCounted`. */
export const INHERITED: ReadonlySet<string> = setOf(`
  add_user_signal call call_deferred callv can_translate_messages cancel_free connect disconnect emit_signal free get
  get_class get_incoming_connections get_indexed get_instance_id get_meta get_meta_list get_method_argument_count
  get_method_list get_property_list get_reference_count get_script get_signal_connection_list get_signal_list
  get_translation_domain has_connections has_meta has_method has_signal has_user_signal init_ref is_blocking_signals
  is_class is_connected is_queued_for_deletion notification notify_property_list_changed property_can_revert
  property_get_revert property_list_changed reference remove_meta remove_user_signal script script_changed set
  set_block_signals set_deferred set_indexed set_message_translation set_meta set_script set_translation_domain
  to_string tr tr_n unreference
`);

/** Matches the add-on's classes, and the engine's large families. */
const FAMILIES =
  /^(?:BlueMarble|VisualShader|OpenXR|GLTF|RD[A-Z]|XR|Audio(?:Effect|Stream)|AnimationNode|InputEvent|ResourceImporter|Editor(?!Feature$)[A-Z])|[23]D/;

/** The other classes, built-in types and global enums. */
const GLOBAL_TYPES: ReadonlySet<string> = setOf(`
  AABB AESContext AcceptDialog AnimatedTexture Animation AnimationLibrary AnimationMixer AnimationPlayer
  AnimationRootNode AnimationTree Array ArrayMesh AspectRatioContainer AtlasTexture AudioBusLayout AudioSample
  AudioSamplePlayback AudioServer BackBufferCopy BaseButton Basis BitMap BoneMap BoxContainer BoxMesh Button
  ButtonGroup CSharpScript Callable CallbackTweener CameraAttributes CameraAttributesPhysical
  CameraAttributesPractical CameraFeed CameraServer CameraTexture CanvasGroup CanvasItem CanvasItemMaterial
  CanvasLayer CanvasModulate CanvasTexture CapsuleMesh CenterContainer CharFXTransform CheckBox CheckButton ClassDB
  ClockDirection CodeEdit CodeHighlighter Color ColorPalette ColorPicker ColorPickerButton ColorRect Compositor
  CompositorEffect CompressedCubemap CompressedCubemapArray CompressedTextureLayered ConfigFile ConfirmationDialog
  Container Control Corner Crypto CryptoKey Cubemap CubemapArray Curve CurveTexture CurveXYZTexture CylinderMesh
  DPITexture DTLSServer Decal Dictionary DirAccess DisplayServer ENetConnection ENetMultiplayerPeer ENetPacketPeer
  EncodedObjectAsID Engine EngineDebugger EngineProfiler Environment Error EulerOrder Expression ExternalTexture
  FBXDocument FBXState FastNoiseLite FileAccess FileDialog FileSystemDock FlowContainer FogMaterial FogVolume
  FoldableContainer FoldableGroup Font FontFile FontVariation FramebufferCacheRD GDExtension GDExtensionManager
  GDScript GDScriptNativeClass GDScriptSyntaxHighlighter GodotInstance GodotSharp Gradient GradientTexture1D GraphEdit
  GraphElement GraphFrame GraphNode GridContainer GridMap GridMapEditorPlugin HBoxContainer HFlowContainer HMACContext
  HScrollBar HSeparator HSlider HSplitContainer HTTPClient HTTPRequest HashingContext HorizontalAlignment IP IPWeb
  Image ImageFormatLoader ImageFormatLoaderExtension ImageTexture ImageTextureLayered ImmediateMesh ImporterMesh
  InlineAlignment Input InputMap InstancePlaceholder IntervalTweener ItemList JNISingleton JSON JSONRPC JavaClass
  JavaClassWrapper JavaObject JavaScriptBridge JavaScriptObject JoyAxis JoyButton Key KeyLocation KeyModifierMask
  Label LabelSettings LightmapGI LightmapGIData LightmapProbe Lightmapper LightmapperRD LineEdit LinkButton Logger
  MIDIMessage MainLoop MarginContainer Marshalls Material MenuBar MenuButton Mesh MeshConvexDecompositionSettings
  MeshDataTool MeshLibrary MeshTexture MethodFlags MethodTweener MissingNode MissingResource MobileVRInterface
  MouseButton MouseButtonMask MovieWriter MovieWriterMJPEG MovieWriterPNGWAV MultiMesh MultiplayerAPI
  MultiplayerAPIExtension MultiplayerPeer MultiplayerPeerExtension MultiplayerSpawner MultiplayerSynchronizer Mutex
  NativeMenu NavigationMesh NavigationMeshGenerator NavigationPolygon Nil NinePatchRect Node NodePath Noise OS Object
  OfflineMultiplayerPeer OggPacketSequence OggPacketSequencePlayback OptimizedTranslation OptionButton Orientation
  PCKPacker PackedByteArray PackedColorArray PackedDataContainer PackedDataContainerRef PackedFloat32Array
  PackedFloat64Array PackedInt32Array PackedInt64Array PackedScene PackedStringArray PackedVector2Array
  PackedVector3Array PackedVector4Array PacketPeer PacketPeerDTLS PacketPeerExtension PacketPeerStream PacketPeerUDP
  Panel PanelContainer PanoramaSkyMaterial ParallaxBackground ParallaxLayer ParticleProcessMaterial Performance
  PhysicalSkyMaterial PhysicsMaterial PlaceholderCubemap PlaceholderCubemapArray PlaceholderMaterial PlaceholderMesh
  PlaceholderTextureLayered Plane PlaneMesh PointMesh PolygonPathFinder Popup PopupMenu PopupPanel PrimitiveMesh
  PrismMesh ProceduralSkyMaterial ProgressBar ProjectSettings Projection PropertyHint PropertyTweener
  PropertyUsageFlags QuadMesh Quaternion RID RandomNumberGenerator Range Rect2 Rect2i RefCounted ReferenceRect
  ReflectionProbe RegEx RegExMatch RenderData RenderDataExtension RenderDataRD RenderSceneBuffers
  RenderSceneBuffersConfiguration RenderSceneBuffersExtension RenderSceneBuffersRD RenderSceneData
  RenderSceneDataExtension RenderSceneDataRD RenderingDevice RenderingServer Resource ResourceFormatImporterSaver
  ResourceFormatLoader ResourceFormatSaver ResourceLoader ResourcePreloader ResourceSaver ResourceUID RibbonTrailMesh
  RichTextEffect RichTextLabel RootMotionView SceneCacheInterface SceneMultiplayer SceneRPCInterface
  SceneReplicationConfig SceneReplicationInterface SceneState SceneTree SceneTreeTimer Script ScriptBacktrace
  ScriptCreateDialog ScriptEditor ScriptEditorBase ScriptExtension ScriptLanguage ScriptLanguageExtension ScrollBar
  ScrollContainer Semaphore Separator Shader ShaderGlobalsOverride ShaderInclude ShaderIncludeDB ShaderMaterial
  Shortcut Side Signal SkeletonProfile SkeletonProfileHumanoid Skin SkinReference Sky Slider SocketServer SphereMesh
  SpinBox SplitContainer SpriteFrames StatusIndicator StreamPeer StreamPeerBuffer StreamPeerExtension StreamPeerGZIP
  StreamPeerSocket StreamPeerTCP StreamPeerTLS StreamPeerUDS String StringName StyleBox StyleBoxEmpty StyleBoxFlat
  StyleBoxLine StyleBoxTexture SubViewport SubViewportContainer SubtweenTweener SurfaceTool SyntaxHighlighter
  SystemFont TCPServer TLSOptions TabBar TabContainer TextEdit TextLine TextMesh TextParagraph TextServer
  TextServerAdvanced TextServerDummy TextServerExtension TextServerFallback TextServerManager Texture TextureButton
  TextureCubemapArrayRD TextureCubemapRD TextureLayered TextureLayeredRD TextureProgressBar TextureRect Theme
  ThemeContext ThemeDB Thread TileData TileMap TileMapLayer TileMapPattern TileSet TileSetAtlasSource
  TileSetScenesCollectionSource TileSetSource Time Timer TorusMesh TouchScreenButton Translation TranslationDomain
  TranslationServer Tree TreeItem TriangleMesh TubeTrailMesh Tween Tweener UDPServer UDSServer UPNP UPNPDevice
  UndoRedo UniformSetCacheRD VBoxContainer VFlowContainer VScrollBar VSeparator VSlider VSplitContainer Variant
  Vector2 Vector2i Vector3 Vector3i Vector4 Vector4i VerticalAlignment VideoStream VideoStreamPlayback
  VideoStreamPlayer VideoStreamTheora Viewport ViewportTexture VoxelGI VoxelGIData WeakRef WebRTCDataChannel
  WebRTCDataChannelExtension WebRTCMultiplayerPeer WebRTCPeerConnection WebRTCPeerConnectionExtension
  WebSocketMultiplayerPeer WebSocketPeer WebXRInterface WebXRInterfaceJS Window WorkerThreadPool WorldEnvironment
  X509Certificate XMLParser ZIPPacker ZIPReader
`);

/** A class, an enum or a constant with such a name keeps its script from loading. */
export function isGlobalType(name: string): boolean {
  return GLOBAL_TYPES.has(name) || FAMILIES.test(name);
}

function setOf(words: string): ReadonlySet<string> {
  return new Set(words.trim().split(/\s+/));
}
