// client/src/attempt.ts
function ca(e) {
	try {
		return e();
	} catch {}
}
// client/src/dom.ts
var ro = globalThis.HTMLElement ?? Object;
function n(e, t, ...n) {
	let r = ca(() => {
		let e = new CSSStyleSheet();
		return e.replaceSync(t), e;
	});
	r || n.push(Object.assign(document.createElement("style"), { textContent: t }));
	let i = e.attachShadow({ mode: "open" });
	i.append(...n), r && (i.adoptedStyleSheets = [r]);
}
function r(e, t, n) {
	n == null ? e.removeAttribute(t) : String(n) !== e.getAttribute(t) && e.setAttribute(t, String(n));
}
var i = (e) => e !== null && e !== "false", a = (e, t) => /^(off|false)$/i.test(e.getAttribute(t) ?? "");
function o(e) {
	let t = e && (e.closest("[lang]")?.getAttribute("lang") ?? o(e.getRootNode().host));
	return ca(() => Intl.getCanonicalLocales(t?.replaceAll("_", "-"))[0]);
}
var ee = /* @__PURE__ */ new WeakMap(), s, te = /* @__PURE__ */ new Set(), ne = 1e4;
// \0@oxc-project+runtime@0.164.0/helpers/esm/checkPrivateRedeclaration.js
function re(e, t) {
	if (t.has(e)) throw TypeError("Cannot initialize the same private elements twice on an object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldInitSpec.js
function c(e, t, n) {
	re(e, t), t.set(e, n);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/assertClassBrand.js
function l(e, t, n) {
	if (typeof e == "function" ? e === t : e.has(t)) return arguments.length < 3 ? t : n;
	throw TypeError("Private element is not present on this object");
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldGet2.js
function u(e, t) {
	return e.get(l(e, t));
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateFieldSet2.js
function d(e, t, n) {
	return e.set(l(e, t), n), n;
}
// client/src/backoff.ts
var ie = 5e3, ae = 6e4;
function oe({ headers: e }) {
	let t = e.get("retry-after");
	return Number(t) * 1e3 || Date.parse(t ?? "") - Date.now() || 0;
}
var f = /* @__PURE__ */ new WeakMap(), p = /* @__PURE__ */ new WeakMap(), se = class {
	constructor() {
		c(this, f, 0), c(this, p, 0);
	}
	get waits() {
		return Date.now() < u(p, this);
	}
	failed(e) {
		var t, n;
		let r = e instanceof Error && e.cause instanceof Response ? oe(e.cause) : 0;
		d(p, this, Date.now() + Math.max(r, Math.min(ie * (2 ** (d(f, this, (t = u(f, this), n = t++, t)), n) - 1), ae)));
	}
	worked() {
		d(f, this, d(p, this, 0));
	}
}, 
// client/src/ids.ts
ce = 128, le = (e) => typeof e == "object" && e ? [...e] : [e], ue = (e, t) => /* @__PURE__ */ Error(`like counter: video ${JSON.stringify(String(e))}: ${t}`);
function m(e, t) {
	return le(e).flatMap((e) => {
		let n = de(e);
		return n === void 0 ? [String(e)] : (t(ue(e, n), String(e)), []);
	});
}
function de(e) {
	if (typeof e == "bigint" || Number.isSafeInteger(e)) return de(String(e));
	if (typeof e == "number") return "the number is not whole, or too large to be exact; pass the id as a string";
	if (typeof e != "string") return "the id is neither a string nor a number";
	if (e === "") return "the id is empty";
	if (e === "." || e === "..") return "no URL can hold this id";
	if (/\p{Cs}/u.test(e)) return "the id has half of a surrogate pair";
	if (/\p{Cc}/u.test(e)) return "the id has a control character";
	let t = new TextEncoder().encode(e).length;
	return t > ce ? `the id has ${t} bytes of UTF-8; the limit is ${ce}` : void 0;
}
function et(e) {
	throw e;
}
var tt = 7e3, nt = (e) => encodeURIComponent(e).replaceAll("'", "%27");
function rt(e) {
	let t = e.filter((e) => !e.includes(",")).map(nt), n = e.filter((e) => e.includes(",")).map((e) => `id=${nt(e)}`);
	return [...t.length > 0 ? [`ids=${t.join(",")}`] : [], ...n].join("&");
}
// client/src/page.ts
var it = globalThis.document;
// \0@oxc-project+runtime@0.164.0/helpers/esm/classPrivateMethodInitSpec.js
function h(e, t) {
	re(e, t), t.add(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/typeof.js
function g(e) {
	"@babel/helpers - typeof";
	return g = typeof Symbol == "function" && typeof Symbol.iterator == "symbol" ? function(e) {
		return typeof e;
	} : function(e) {
		return e && typeof Symbol == "function" && e.constructor === Symbol && e !== Symbol.prototype ? "symbol" : typeof e;
	}, g(e);
}
// \0@oxc-project+runtime@0.164.0/helpers/esm/defineProperty.js
function at(e, t, n) {
	return (t = (
	// \0@oxc-project+runtime@0.164.0/helpers/esm/toPropertyKey.js
	function(e) {
		var t = (
		// \0@oxc-project+runtime@0.164.0/helpers/esm/toPrimitive.js
		function(e, t) {
			if (g(e) != "object" || !e) return e;
			var n;
			if (typeof Symbol < "u" && (n = e[Symbol.toPrimitive]) !== void 0) {
				var r = n.call(e, t);
				if (g(r) != "object") return r;
				throw TypeError("@@toPrimitive must return a primitive value.");
			}
			return String(e);
		})(e, "string");
		return g(t) == "symbol" ? t : t + "";
	})(t)) in e ? Object.defineProperty(e, t, {
		value: n,
		enumerable: !0,
		configurable: !0,
		writable: !0
	}) : e[t] = n, e;
}
// client/src/stream.ts
var ot = 20, st = 5e3, ct = 3e4, lt = 2, ut = 2, _ = /* @__PURE__ */ new WeakMap(), dt = /* @__PURE__ */ new WeakMap(), v = /* @__PURE__ */ new WeakMap(), y = /* @__PURE__ */ new WeakMap(), b = /* @__PURE__ */ new WeakMap(), x = /* @__PURE__ */ new WeakMap(), S = /* @__PURE__ */ new WeakMap(), C = /* @__PURE__ */ new WeakMap(), en = /* @__PURE__ */ new WeakSet(), w = /* @__PURE__ */ new WeakMap(), tn = class {
	constructor(e, t = 5e3) {
		h(this, en), at(this, "works", !1), c(this, _, void 0), c(this, dt, void 0), c(this, v, new se()), c(this, y, !1), c(this, b, void 0), c(this, x, 1e400), c(this, S, void 0), c(this, C, void 0), c(this, w, () => {
			d(S, this, void 0);
			let e = u(_, this).wanted();
			if (it?.removeEventListener("visibilitychange", u(w, this)), e && it?.addEventListener("visibilitychange", u(w, this)), e && !it?.hidden) return u(_, this).begin();
			l(en, this, nn).call(this), clearTimeout(u(C, this)), d(C, this, void 0), u(_, this).end?.();
		}), d(_, this, e), d(dt, this, t);
	}
	get opened() {
		return u(C, this) !== void 0;
	}
	update() {
		u(S, this) ?? d(S, this, setTimeout(u(w, this), ot));
	}
	open() {
		l(en, this, nn).call(this), this.opened || this.pollLater(), d(y, this, u(v, this).waits);
		let e = u(_, this).url(), t = e && !u(y, this) && function() {
			let e = globalThis.window?.top;
			return !e || e === window || e.length > 0 && e[0] === window;
		}() && ca(() => new EventSource(e));
		if (!t) return !1;
		d(b, this, t), d(x, this, Date.now() + ct);
		let n = 1e400, r = () => d(x, this, Date.now() + lt * n);
		t.addEventListener("heartbeat", ({ data: e }) => {
			n = JSON.parse(e).every, r();
		});
		for (let [e, n] of Object.entries(u(_, this).events)) t.addEventListener(e, ({ data: e }) => {
			this.works = !0, u(v, this).worked(), r(), n(JSON.parse(e));
		});
		return t.onerror = () => {
			t.readyState === ut && u(v, this).failed(), this.works && this.pollLater(Math.random() * 1e3), this.works = !1, n = 1e400, d(x, this, Date.now() + ct);
		}, !0;
	}
	pollLater(e = u(dt, this) * (1 + Math.random() / 2)) {
		let t = Date.now() + e;
		clearTimeout(u(C, this)), d(C, this, setTimeout(() => {
			this.pollLater();
			let e = Date.now() > u(x, this);
			e && this.works && u(_, this).silent?.(), (e || u(y, this) || u(b, this)?.readyState === ut || Date.now() > t + st) && this.open(), u(_, this).poll();
		}, e));
	}
};
function nn() {
	u(b, this)?.close(), d(b, this, void 0), d(x, this, 1e400), this.works = !1;
}
// client/src/follow.ts
var rn = 100, an = 5e3, T = /* @__PURE__ */ new WeakMap(), E = /* @__PURE__ */ new WeakMap(), D = /* @__PURE__ */ new WeakMap(), O = /* @__PURE__ */ new WeakMap(), k = /* @__PURE__ */ new WeakMap(), A = /* @__PURE__ */ new WeakMap(), j = /* @__PURE__ */ new WeakMap(), M = /* @__PURE__ */ new WeakMap(), N = /* @__PURE__ */ new WeakMap(), P = /* @__PURE__ */ new WeakMap(), F = /* @__PURE__ */ new WeakMap(), I = /* @__PURE__ */ new WeakSet(), on = class {
	constructor(e) {
		h(this, I), c(this, T, void 0), c(this, E, /* @__PURE__ */ new Map()), c(this, D, void 0), c(this, O, new se()), c(this, k, /* @__PURE__ */ new Set()), c(this, A, /* @__PURE__ */ new Set()), c(this, j, /* @__PURE__ */ new Set()), c(this, M, 0), c(this, N, void 0), c(this, P, !1), c(this, F, 0), d(T, this, e), d(D, this, new tn({
			wanted: () => un.call(l(I, this)),
			begin: () => l(I, this, sn).call(this),
			end: () => this.end(),
			url: () => u(j, this).size > 0 ? e.url([...u(j, this)]) : void 0,
			events: Object.fromEntries(Object.entries(e.events).map(([e, t]) => [e, (e) => l(I, this, tr).call(this, t(e))])),
			silent: () => this.fresh(!0),
			poll: () => l(I, this, er).call(this, (e) => !u(D, this).works || !u(j, this).has(e))
		}));
	}
	follow(e, t, n, r = !0) {
		let i = {
			changed: t,
			failed: n,
			told: /* @__PURE__ */ new Set(),
			live: r
		}, a = [], o = new Set(m(e, (e, t) => a.push(setTimeout(() => ar(i, e, t)))));
		for (let e of o) {
			let n = u(E, this).get(e) ?? {
				likes: void 0,
				followers: /* @__PURE__ */ new Set(),
				heard: -1e400
			};
			u(E, this).set(e, n), n.likes && t(n.likes), n.followers.add(i);
		}
		return u(D, this).update(), () => {
			for (let e of a) clearTimeout(e);
			for (let e of o) {
				let t = u(E, this).get(e);
				t?.followers.delete(i) && t.followers.size === 0 && u(E, this).delete(e);
			}
			u(D, this).update();
		};
	}
	prefer(e) {
		let t = { id: e };
		return u(A, this).add(t), l(I, this, ln).call(this, rn), () => void u(A, this).delete(t);
	}
	end() {
		clearTimeout(u(N, this)), d(N, this, void 0), d(M, this, 0);
	}
	async read(e, t) {
		if (e.length === 0 || u(O, this).waits) return !1;
		let n = Date.now() - (t ? 0 : u(T, this).cachedFor), r = u(F, this);
		for (let t of e) u(k, this).add(t);
		try {
			var i;
			let r = await u(T, this).counts(e, (e, t) => l(I, this, nr).call(this, e, t), t);
			return u(O, this).worked(), d(F, this, (i = u(F, this), ++i)), l(I, this, tr).call(this, r, n), un.call(l(I, this)) || u(D, this).update(), !r.stale;
		} catch (t) {
			u(O, this).failed(t), !u(D, this).works && r === u(F, this) && this.fresh(!0);
			for (let n of e) l(I, this, nr).call(this, t, n);
			return !1;
		} finally {
			for (let t of e) u(k, this).delete(t);
		}
	}
	fresh(e, t) {
		e !== u(P, this) && (d(P, this, e), this.showAll());
	}
	shown(e) {
		return e;
	}
	showAll() {
		for (let e of u(E, this).values()) e.likes && l(I, this, rr).call(this, e, e.likes);
	}
};
function sn() {
	let e = !u(D, this).opened;
	l(I, this, cn).call(this), l(I, this, er).call(this, () => e);
}
function cn() {
	let { opened: e } = u(D, this), t = new Set([...u(A, this)].map(({ id: e }) => e)), n = l(I, this, dn).call(this, ir), r = u(T, this).streamable(function(e, t) {
		let n = e.flatMap((e, n) => t.has(e) ? [n] : []), r = n[n.length >> 1] ?? 0;
		return e.map((e, n) => ({
			id: e,
			distance: t.has(e) ? -1 : Math.abs(n - r)
		})).sort((e, t) => e.distance - t.distance).map(({ id: e }) => e);
	}(n, t)), i = n.filter((e) => u(j, this).has(e)).length < r.length;
	if (e) {
		if (!r.some((e) => !u(j, this).has(e) && (i || t.has(e)))) return;
		if (Date.now() < u(M, this)) return l(I, this, ln).call(this, Math.min(u(M, this) - Date.now(), an));
		d(M, this, Date.now() + an);
	}
	d(j, this, new Set(r)), u(D, this).open();
}
function ln(e) {
	u(D, this).opened && (u(N, this) ?? d(N, this, setTimeout(() => {
		d(N, this, void 0), l(I, this, cn).call(this);
	}, e)));
}
function un() {
	return [...u(E, this).values()].some((e) => ir(e) || !e.likes);
}
function dn(e) {
	return [...u(E, this)].flatMap(([t, n]) => e(n, t) ? [t] : []);
}
function er(e) {
	let t = l(I, this, dn).call(this, (t, n) => !u(k, this).has(n) && (!t.likes || ir(t) && e(n)));
	this.read(t, u(D, this).works && t.some((e) => u(j, this).has(e)));
}
function tr({ videos: e, stale: t = u(P, this), as_of: n }, r) {
	this.fresh(r !== void 0 && u(D, this).works ? u(P, this) : t, n);
	for (let t of e) {
		let e = u(E, this).get(t.id);
		!e || e.heard >= (r ?? 1e400) && e.heard <= Date.now() || (e.heard = r ?? Date.now(), l(I, this, rr).call(this, e, t));
	}
}
function nr(e, t) {
	let n = u(E, this).get(t);
	if (n && !n.likes) for (let r of [...n.followers]) ar(r, e, t);
}
function rr(e, t) {
	let n = this.shown({
		...t,
		stale: u(P, this)
	});
	if (JSON.stringify(n) !== JSON.stringify(e.likes)) {
		e.likes = n;
		for (let { changed: t } of [...e.followers]) t(n);
	}
}
var ir = ({ followers: e }) => [...e].some(({ live: e }) => e);
function ar({ failed: e, told: t }, n, r) {
	t.has(r) || (t.add(r), e(n, r));
}
// client/src/requests.ts
var or = 1e4, sr = (e) => String(e).replace(/\/+$/, ""), 
// client/src/gateway.ts
cr = (e) => ({
	as_of: e.map(({ as_of: e }) => e ?? "").sort()[0] || null,
	stale: e.some(({ stale: e }) => e)
}), lr = /* @__PURE__ */ new WeakMap(), ur = /* @__PURE__ */ new WeakMap(), dr = /* @__PURE__ */ new WeakMap(), L = /* @__PURE__ */ new WeakSet(), ei = class {
	constructor(e = "", t = 200, n) {
		h(this, L), c(this, lr, void 0), c(this, ur, void 0), c(this, dr, void 0), d(lr, this, sr(e)), d(ur, this, t), d(dr, this, n);
	}
	async counts(e, t = et) {
		let n = m(e, t), r = [];
		for (let e of this.groups(n)) r.push(await l(L, this, R).call(this, `videos/likes?${rt(e)}`));
		let i = new Map(r.flatMap(({ videos: e }) => e).map((e) => [e.id, e]));
		for (let e of n) i.has(e) || t(ue(e, "the gateway left it out; it may be older than this client"), e);
		return {
			videos: n.flatMap((e) => i.get(e) ?? []),
			...cr(r)
		};
	}
	async history(e, t = {}) {
		m([e], et);
		let { window: n, from: r, to: i, tz: a } = t;
		return l(L, this, R).call(this, `videos/${encodeURIComponent(e)}/likes/history`, {
			window: n,
			from: r?.toISOString(),
			to: i?.toISOString(),
			tz: a
		});
	}
	async sum(e, { from: t, to: n, tz: r } = {}) {
		return m([e], et), l(L, this, R).call(this, `videos/${encodeURIComponent(e)}/likes/sum`, {
			from: t?.toISOString(),
			to: n?.toISOString(),
			tz: r
		});
	}
	trending(e = {}) {
		return l(L, this, R).call(this, "videos/trending", {
			...e,
			of: "both"
		}, u(dr, this));
	}
	async totals(e, t) {
		let n = [];
		for (let r of this.groups([...e].sort())) n.push(await l(L, this, R).call(this, `totals?${rt(r)}${t ? "&after=now" : ""}`));
		return {
			totals: Object.fromEntries(n.flatMap(({ totals: e }) => Object.entries(e))),
			...cr(n)
		};
	}
	stream(e, t = "videos/likes") {
		return l(L, this, ti).call(this, `${t}/stream?${rt(e)}&heartbeat=1`);
	}
	trendingStream({ window: e, limit: t, tz: n }) {
		return l(L, this, ti).call(this, "videos/trending/stream", {
			window: e,
			limit: t,
			tz: n,
			of: "both",
			heartbeat: 1
		});
	}
	groups(e) {
		return function(e, t) {
			let n = [], r = 1e400;
			for (let i of e) {
				let e = nt(i).length + (i.includes(",") ? "&id=" : ",").length;
				(r + e > tt || n.at(-1).length === t) && (n.push([]), r = 0), n.at(-1).push(i), r += e;
			}
			return n;
		}(e, u(ur, this));
	}
};
async function R(e, t, n) {
	let r = {
		...ca(() => performance.getEntriesByType("navigation")[0].type !== "navigate") ? { cache: "no-cache" } : {},
		...n && { headers: { Authorization: `Bearer ${n}` } },
		signal: AbortSignal.timeout?.(or)
	}, i = await fetch(l(L, this, ti).call(this, e, t), r);
	if (i.ok) return i.json();
	let a = await i.json().catch(() => ({}));
	throw Error(`like counter: ${a.detail ?? `the gateway answered ${i.status}`}`, { cause: i });
}
function ti(e, t = {}) {
	let n = Object.entries(t).flatMap(([e, t]) => t === void 0 ? [] : [[e, String(t)]]);
	return `${u(lr, this)}/${e}${n.length > 0 ? `?${new URLSearchParams(n)}` : ""}`;
}
// client/src/trending.ts
var ni = 1e3, z = /* @__PURE__ */ new WeakMap(), B = /* @__PURE__ */ new WeakMap(), V = /* @__PURE__ */ new WeakMap(), H = /* @__PURE__ */ new WeakMap(), U = /* @__PURE__ */ new WeakMap(), W = /* @__PURE__ */ new WeakSet(), ri = class {
	constructor(e) {
		h(this, W), c(this, z, void 0), c(this, B, /* @__PURE__ */ new Set()), c(this, V, new tn({
			wanted: () => u(B, this).size > 0,
			begin: () => l(W, this, ii).call(this),
			end: () => l(W, this, ai).call(this),
			url: () => u(z, this).url,
			events: {
				feed_state: ({ stale: e }) => l(W, this, si).call(this, e),
				trending: (e) => l(W, this, ci).call(this, e)
			},
			silent: () => l(W, this, si).call(this, !0),
			poll: () => void l(W, this, oi).call(this)
		})), c(this, H, new se()), c(this, U, void 0), d(z, this, e);
	}
	follow(e) {
		let t = (t) => e(t);
		return u(U, this) && t(u(U, this)), u(B, this).add(t), u(V, this).update(), () => {
			u(B, this).delete(t), u(V, this).update();
		};
	}
};
function ii() {
	u(V, this).opened || u(V, this).pollLater(u(V, this).open() ? ni : 0);
}
function ai() {
	u(B, this).size === 0 && d(U, this, void 0);
}
async function oi() {
	if (u(V, this).works && u(U, this) || u(H, this).waits) return;
	let e = u(U, this);
	try {
		let t = await u(z, this).request();
		u(H, this).worked(), u(V, this).opened && (!u(V, this).works || u(U, this) === e) && l(W, this, ci).call(this, t);
	} catch (e) {
		u(H, this).failed(e), u(V, this).works || l(W, this, si).call(this, !0);
	}
}
function si(e) {
	u(U, this) && l(W, this, ci).call(this, {
		...u(U, this),
		stale: e
	});
}
function ci({ now: e, last: t, stale: n }) {
	let r = {
		now: e,
		last: t,
		stale: n
	};
	if (JSON.stringify(r) !== JSON.stringify(u(U, this))) {
		d(U, this, r);
		for (let e of [...u(B, this)]) e(r);
	}
}
// client/src/windows.ts
var li = {
	feed_state: (e) => ({
		...e,
		videos: []
	}),
	live_counts: ({ video_uid: e, total: t, windows: n, as_of: r }) => ({
		as_of: r,
		videos: [{
			id: e,
			total: t,
			windows: n
		}]
	})
}, ui = ({ id: e, total: t, windows: n }) => ({
	id: e,
	total: t,
	windows: {
		"1min": n["1min"].running,
		"5min": n["5min"].running,
		"10min": n["10min"].running
	}
}), G = /* @__PURE__ */ new WeakMap(), K = /* @__PURE__ */ new WeakMap(), di = class extends on {
	constructor(...e) {
		super(...e), c(this, G, -1e400), c(this, K, void 0);
	}
	fresh(e, t) {
		!e && t && d(G, this, Math.max(u(G, this), Date.parse(t) - Date.now())), super.fresh(e);
	}
	shown(e) {
		if (e.stale) return e;
		let t = Date.now() + u(G, this), n = Object.entries(e.windows).map(([e, n]) => [e, function(e, t) {
			let [n, r] = [Date.parse(e.start), Date.parse(e.end)];
			if (t < r) return e;
			let i = n + Math.floor((t - n) / (r - n)) * (r - n);
			return {
				count: 0,
				start: new Date(i).toISOString(),
				end: new Date(i + r - n).toISOString()
			};
		}(n, t)]), r = Math.min(...n.map(([, { end: e }]) => Date.parse(e))) - t;
		return Number.isFinite(r) && (u(K, this) ?? d(K, this, setTimeout(() => {
			d(K, this, void 0), this.showAll();
		}, r + 1))), {
			...e,
			windows: Object.fromEntries(n)
		};
	}
	end() {
		super.end(), clearTimeout(u(K, this)), d(K, this, void 0);
	}
}, 
// client/src/index.ts
ea = (e) => console.error(e), ta = ({ totals: e, ...t }) => ({
	...t,
	videos: Object.entries(e).map(([e, t]) => ({
		id: e,
		total: t
	}))
}), na = /* @__PURE__ */ new WeakMap(), q = /* @__PURE__ */ new WeakMap(), ra = /* @__PURE__ */ new WeakMap(), ia = /* @__PURE__ */ new WeakMap(), J = /* @__PURE__ */ new WeakSet(), aa = class extends ei {
	constructor(...e) {
		super(...e), h(this, J), c(this, na, new di({
			counts: (e, t) => l(J, this, oa).call(this, e, t),
			cachedFor: 0,
			events: li,
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => this.stream(e)
		})), c(this, q, new on({
			counts: (e, t, n) => l(J, this, sa).call(this, e, t, n),
			cachedFor: 5e3,
			events: {
				...li,
				totals: ta
			},
			streamable: (e) => this.groups(e)[0] ?? [],
			url: (e) => u(ra, this) ? this.stream(e, "totals") : this.stream(e)
		})), c(this, ra, !0), c(this, ia, /* @__PURE__ */ new Map());
	}
	follow(e, t, n = ea) {
		return u(na, this).follow(e, t, n);
	}
	followTotals(e, t, n = ea, { live: r = !0 } = {}) {
		return u(q, this).follow(e, t, n, r);
	}
	refresh(e) {
		return u(q, this).read([String(e)], !0);
	}
	prefer(e) {
		let t = [u(na, this), u(q, this)].map((t) => t.prefer(String(e)));
		return () => t.forEach((e) => e());
	}
	followTrending(e, t) {
		let n = this.trendingStream(e), r = u(ia, this).get(n) ?? new ri({
			request: () => this.trending(e),
			url: n
		});
		return u(ia, this).set(n, r), r.follow(t);
	}
};
async function oa(e, t) {
	let n = await this.counts(e, t);
	return {
		...n,
		videos: n.videos.map(ui)
	};
}
async function sa(e, t, n) {
	try {
		if (u(ra, this)) return ta(await this.totals(e, n));
	} catch (e) {
		let { cause: t, name: n } = e;
		if (n === "TimeoutError" || t instanceof Response && (t.status === 429 || t.status >= 500)) throw e;
	}
	let r = await l(J, this, oa).call(this, e, t);
	return d(ra, this, !1), r;
}
// client/src/counters.ts
var e = globalThis, la = e[Symbol.for("like-counter 1")] ??= /* @__PURE__ */ new Map();
function ua(e) {
	let t = sr(e), n = la.get(t) ?? new aa(t);
	return la.set(t, n), n;
}
// client/src/like-counter-element.ts
var da, eo = ":host{position:relative;display:inline-flex;align-items:center;gap:.3em;font-variant-numeric:tabular-nums;white-space:nowrap}:host([hidden]){display:none!important}:host([stale]){opacity:.6}svg{width:1.1em;height:1.1em;fill:#d6336c;stroke:none}i{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)}", Y = /* @__PURE__ */ new WeakMap(), to = /* @__PURE__ */ new WeakMap(), X = /* @__PURE__ */ new WeakMap(), Z = /* @__PURE__ */ new WeakMap(), no = /* @__PURE__ */ new WeakMap(), Q = /* @__PURE__ */ new WeakSet(), t = class extends ro {
	constructor(...e) {
		super(...e), h(this, Q), c(this, Y, void 0), c(this, to, {}), c(this, X, {}), c(this, Z, void 0), c(this, no, void 0);
	}
	get video() {
		return this.getAttribute("video");
	}
	set video(e) {
		d(no, this, e), r(this, "video", e);
	}
	get gateway() {
		return this.getAttribute("gateway");
	}
	set gateway(e) {
		r(this, "gateway", e);
	}
	connectedCallback() {
		(function(e, t) {
			for (let n of t) {
				let t = Object.getOwnPropertyDescriptor(e, n);
				t && Reflect.deleteProperty(e, n) && Reflect.set(e, n, t.value);
			}
		})(this, ["video", "gateway"]), this.shadowRoot || n(this, eo, function() {
			let e = (e, t) => {
				let n = document.createElementNS("http://www.w3.org/2000/svg", e);
				for (let [e, r] of Object.entries(t)) n.setAttribute(e, r);
				return n;
			}, t = e("svg", {
				part: "heart",
				viewBox: "0 0 24 24",
				width: "1em",
				stroke: "currentColor",
				"aria-hidden": "true"
			});
			return t.append(e("path", { d: "M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z" })), t;
		}(), function(e, t) {
			let n = document.createElement(e);
			return n.setAttribute("part", t), n;
		}("span", "count"), document.createElement("i")), l(Q, this, io).call(this);
	}
	disconnectedCallback() {
		u(Y, this)?.call(this), d(Y, this, void 0);
	}
	attributeChangedCallback(e, t, n) {
		e === "total" && d(Z, this, /^-?\d+$/.test(n ?? "") ? Number(n) : void 0), u(Y, this) && (e === "video" || e === "gateway" || e === "live" ? l(Q, this, io).call(this) : n !== t && l(Q, this, $).call(this, u(X, this)));
	}
};
function io() {
	u(Y, this)?.call(this);
	let e = function(e, t) {
		let n = e.getAttribute("video") || void 0;
		return n === String(t) ? t ?? n : n;
	}(this, u(no, this)), t = ua(this.gateway ?? da.gatewayOf(this)), n = u(to, this);
	d(to, this, {
		id: e,
		counter: t
	}), n.id !== void 0 && e !== n.id && d(Z, this, void 0), l(Q, this, $).call(this, e === n.id && t === n.counter ? u(X, this) : {});
	let i = t.followTotals(e === void 0 ? [] : [e], (e) => l(Q, this, $).call(this, e), (e) => {
		l(Q, this, $).call(this, {
			...u(X, this),
			stale: (u(X, this).total ?? u(Z, this)) !== void 0,
			error: e
		}), function(e, t) {
			let { message: n } = t;
			r(e, "error", n), e.dispatchEvent(new ErrorEvent("error", {
				error: t,
				message: n,
				cancelable: !0
			})) && !te.has(n) && (te.add(n), setTimeout(() => te.delete(n), ne), console.error(t));
		}(this, e);
	}, { live: !a(this, "live") }), o = e === void 0 ? void 0 : function(e, t) {
		if (typeof IntersectionObserver > "u") return () => void 0;
		let n, r = (e) => {
			n?.(), n = e ? t() : void 0;
		};
		return s ??= new IntersectionObserver((e) => {
			for (let { target: t, isIntersecting: n } of e) ee.get(t)?.(n);
		}, { rootMargin: "25%" }), ee.set(e, r), s.observe(e), () => {
			s.unobserve(e), ee.delete(e), r(!1);
		};
	}(this, () => t.prefer(e));
	d(Y, this, () => {
		i(), o?.();
	});
}
function $(e) {
	let { total: t = u(Z, this), stale: n, error: a } = d(X, this, e), [ee, s] = this.shadowRoot.querySelectorAll("span, i");
	ee.textContent = function(e, t) {
		return t === void 0 ? "–" : Math.max(0, t).toLocaleString(o(e), i(e.getAttribute("compact")) ? { notation: "compact" } : {});
	}(this, t), s.textContent = t === void 0 ? "" : ` ${l(Q, this, ao).call(this, Math.max(0, t))}`, this.toggleAttribute("stale", !!n), r(this, "error", a?.message);
}
function ao(e) {
	let t = this.getAttribute("label");
	return t === null ? e === 1 ? "like" : "likes" : this.getAttribute(`label-${new Intl.PluralRules(o(this)).select(e)}`) ?? t;
}
da = t, at(t, "observedAttributes", [
	"video",
	"gateway",
	"live",
	"total",
	"compact",
	"lang",
	"stale",
	"error",
	"label",
	"label-zero",
	"label-one",
	"label-two",
	"label-few",
	"label-many"
]), at(t, "gatewayOf", () => ""), t.gatewayOf = (e) => ((e) => new URL(".", e).href)([...document.querySelectorAll("script[src]")].filter((t) => /\/like-counter\.js(\?|$)/.test(t.src) && t.compareDocumentPosition(e) === Node.DOCUMENT_POSITION_FOLLOWING).at(-1)?.src ?? import.meta.url), function(e, t) {
	let n = globalThis.customElements?.get(e);
	return n || globalThis.customElements?.define(e, t), n && "video" in n.prototype ? n : t;
}("like-counter", t);
export { aa as LikeCounter, ua as counterOf };
