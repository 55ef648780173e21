"""Writes a language model with random weights, for tests: tiny_model.py FILE.gguf

The file is about 0.5 MB, and llama-server serves it like any other model, at thousands of tokens a second. It answers with a few
random characters, or about one time in three with calls of the tools that it was offered. The server's grammar ensures that their
arguments match the schemas. The file format is GGUF 3, which is documented in the ggml repository."""
import random
import struct
import sys
from array import array
from pathlib import Path

WIDTH, HEADS, INNER, LAYERS, CONTEXT = 64, 4, 128, 2, 32768
NORMAL, UNKNOWN, CONTROL, BYTE = 1, 2, 3, 6  # Token types.
ALIGNMENT = 32

# Text is tokenised as single characters, with bytes as the fallback.
VOCABULARY = [(b"<unk>", UNKNOWN), (b"<s>", CONTROL), (b"</s>", CONTROL)]
VOCABULARY += [(b"<0x%02X>" % byte, BYTE) for byte in range(256)]
VOCABULARY += [(bytes([code]), NORMAL) for code in range(33, 127)]
VOCABULARY += [("\u2581".encode(), NORMAL), (b"<tool_call>\n", NORMAL)]
END, TOOL_CALL = 2, len(VOCABULARY) - 1


def text(value: bytes) -> bytes:
    return struct.pack("<Q", len(value)) + value


def field(name: str, value: int | float | str | list) -> bytes:
    """Encodes a metadata field. Its GGUF type follows from the value's Python type."""
    kinds = {int: (4, "I"), float: (6, "f")}
    head = text(name.encode())
    if isinstance(value, str):
        return head + struct.pack("<I", 8) + text(value.encode())
    if isinstance(value, list):
        if isinstance(value[0], bytes):
            return head + struct.pack("<IIQ", 9, 8, len(value)) + b"".join(map(text, value))
        kind, code = (5, "i") if isinstance(value[0], int) else (6, "f")
        return head + struct.pack(f"<IIQ{len(value)}{code}", 9, kind, len(value), *value)
    kind, code = kinds[type(value)]
    return head + struct.pack(f"<I{code}", kind, value)


def matrices() -> dict[str, tuple[list[int], array]]:
    """Returns each tensor's shape (innermost dimension first) and values, by name."""
    rng = random.Random(1)

    def normal(spread: float, *sizes: int) -> tuple[list[int], array]:
        count = sizes[0] * (sizes[1] if len(sizes) > 1 else 1)
        return list(sizes), array("f", (rng.gauss(0, spread) for _ in range(count)))

    # The first component of each position stays positive, so the first column of the output matrix biases the tokens. It suppresses
    # control tokens and single bytes, which would be invalid UTF-8, and favours the end or a tool call after a few characters. Quotes
    # are frequent, too, so that strings in arguments stay short. The end is more likely than another call.
    embedding, output = normal(0.3, WIDTH, len(VOCABULARY)), normal(0.1, WIDTH, len(VOCABULARY))
    biases = {END: 0.25, TOOL_CALL: 0.2, VOCABULARY.index((b'"', NORMAL)): 0.15}
    for token, (_, kind) in enumerate(VOCABULARY):
        embedding[1][token * WIDTH] = 3
        output[1][token * WIDTH] = biases.get(token, 0 if kind == NORMAL else -5)
    ones = [WIDTH], array("f", [1] * WIDTH)
    tensors = {"token_embd.weight": embedding, "output.weight": output, "output_norm.weight": ones}
    for layer in range(LAYERS):
        part = f"blk.{layer}."
        tensors |= {part + "attn_norm.weight": ones, part + "ffn_norm.weight": ones}
        tensors |= {f"{part}attn_{name}.weight": normal(0.05, WIDTH, WIDTH) for name in ("q", "k", "v", "output")}
        tensors |= {part + "ffn_gate.weight": normal(0.05, WIDTH, INNER), part + "ffn_up.weight": normal(0.05, WIDTH, INNER),
                    part + "ffn_down.weight": normal(0.05, INNER, WIDTH)}
    return tensors


def write_model(path: Path) -> None:
    fields = [
        field("general.architecture", "llama"), field("llama.context_length", CONTEXT), field("llama.embedding_length", WIDTH),
        field("llama.block_count", LAYERS), field("llama.feed_forward_length", INNER), field("llama.attention.head_count", HEADS),
        field("llama.attention.head_count_kv", HEADS), field("llama.attention.layer_norm_rms_epsilon", 1e-5),
        field("llama.rope.dimension_count", WIDTH // HEADS), field("llama.vocab_size", len(VOCABULARY)),
        field("tokenizer.ggml.model", "llama"), field("tokenizer.ggml.tokens", [name for name, _ in VOCABULARY]),
        field("tokenizer.ggml.scores", [0.0] * len(VOCABULARY)), field("tokenizer.ggml.token_type", [kind for _, kind in VOCABULARY]),
        field("tokenizer.ggml.unknown_token_id", 0), field("tokenizer.ggml.bos_token_id", 1), field("tokenizer.ggml.eos_token_id", END)]
    heads, numbers = b"", b""
    all_matrices = matrices()
    for name, (sizes, values) in all_matrices.items():
        heads += text(name.encode()) + struct.pack(f"<I{len(sizes)}QIQ", len(sizes), *sizes, 0, len(numbers))
        numbers += values.tobytes()
        numbers += b"\0" * (-len(numbers) % ALIGNMENT)
    head = b"GGUF" + struct.pack("<IQQ", 3, len(all_matrices), len(fields)) + b"".join(fields) + heads
    path.write_bytes(head + b"\0" * (-len(head) % ALIGNMENT) + numbers)


if __name__ == "__main__":
    write_model(Path(sys.argv[1]))
