package io.dunlin.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/** Any bytes are a response or an {@link IOException}. */
class ApiResponseFuzzTest {
    @FuzzTest
    void readsAnyBytes(byte[] data) {
        try (ApiResponse response = ApiResponse.read(new ByteArrayInputStream(data))) {
            assertThat(response.status()).isBetween(0, 999);
            assertThat(response.retryAfter().toSeconds()).isBetween(0L, ApiResponse.MAX_RETRY_AFTER_SECONDS);
            assertThat(response.body().readNBytes(1 << 20)).isNotNull();
        } catch (IOException e) {
            assertThat(ApiFailure.describe(e)).isNotBlank();
        }
    }
}
