// AES-128-GCM in a frame like ESP's, for relay.c. It has the cost of encryption but no security: the key is zero.

enum { ESP_HEADER = 16, ESP_IV = 8, ESP_TRAILER = 2, ESP_TAG = 16 };

#ifdef ENCRYPT
#include <intel-ipsec-mb.h>

static IMB_MGR *ipsec_mb;
static struct gcm_key_data expanded_key;

static void init_cipher(void) {
    static const u8 key[16];
    ipsec_mb = alloc_mb_mgr(0);
    init_mb_mgr_auto(ipsec_mb, NULL);
    IMB_AES128_GCM_PRE(ipsec_mb, key, &expanded_key);
}

static int sealed_length(int length) { return ESP_HEADER + ((length + ESP_TRAILER + 3) & ~3) + ESP_TAG; }

// Encrypts the concatenation of head and body into the frame. Only one thread may call it.
static void seal(u8 *frame, const u8 *head, int head_length, const u8 *body, int body_length) {
    static u64 sequence;
    sequence++;
    put32(frame, 0x80000001);
    put32(frame + 4, sequence);
    memcpy(frame + ESP_IV, &sequence, 8);

    int length = head_length + body_length, padding = -(length + ESP_TRAILER) & 3;
    u8 nonce[12] = "salt", trailer[ESP_TRAILER + 3] = {1, 2, 3}, *text = frame + ESP_HEADER;
    memcpy(nonce + 4, frame + ESP_IV, 8);
    trailer[padding] = padding;
    trailer[padding + 1] = IPPROTO_UDP;

    struct gcm_context_data context;
    IMB_AES128_GCM_INIT(ipsec_mb, &expanded_key, &context, nonce, frame, ESP_IV);
    IMB_AES128_GCM_ENC_UPDATE(ipsec_mb, &expanded_key, &context, text, head, head_length);
    if (body_length) IMB_AES128_GCM_ENC_UPDATE(ipsec_mb, &expanded_key, &context, text + head_length, body, body_length);
    IMB_AES128_GCM_ENC_UPDATE(ipsec_mb, &expanded_key, &context, text + length, trailer, padding + ESP_TRAILER);
    IMB_AES128_GCM_ENC_FINALIZE(ipsec_mb, &expanded_key, &context, text + length + padding + ESP_TRAILER, ESP_TAG);
}

// Decrypts in place. Returns the length of the plain text, which follows the header, or -1 if the frame is invalid.
static int unseal(u8 *frame, int frame_length) {
    int length = frame_length - ESP_HEADER - ESP_TAG;
    if (length < ESP_TRAILER) return -1;
    u8 nonce[12] = "salt", expected[ESP_TAG], *text = frame + ESP_HEADER, *tag = text + length;
    memcpy(nonce + 4, frame + ESP_IV, 8);
    struct gcm_context_data context;
    IMB_AES128_GCM_DEC(ipsec_mb, &expanded_key, &context, text, text, length, nonce, frame, ESP_IV, expected, ESP_TAG);
    return memcmp(expected, tag, ESP_TAG) ? -1 : length - ESP_TRAILER - tag[-ESP_TRAILER];
}
#endif
